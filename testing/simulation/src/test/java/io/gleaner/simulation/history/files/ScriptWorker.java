package io.gleaner.simulation.history.files;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.queue.MemoryQueue;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemInputs;
import io.gleaner.simulation.history.MemoryConnector;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.exec.CommandHandler;
import io.gleaner.worker.handler.exec.CommandLine;
import io.gleaner.worker.handler.exec.OutputFiles;
import io.gleaner.worker.handler.exec.Provisions;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.ProcessGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** A pool of one worker that runs the script with the real handler, one item at a time. */
final class ScriptWorker implements WorkerPool {
  private static final String ID = "file-history";
  private static final int MAX_RESULT = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final MemoryConnector servers;
  private final MemoryLedger ledger;
  private final OpenJob job;
  private final Handler handler;
  private final Gate gate;
  private final Runnable meanwhile;
  private final Instant deadline = Instant.now().plus(TIMEOUT);

  ScriptWorker(
      MemoryConnector servers, OpenJob job, JobDescription work, Gate gate, Runnable meanwhile) {
    this.servers = servers;
    this.ledger = servers.server().connect();
    this.job = job;
    this.gate = gate;
    this.meanwhile = meanwhile;
    HandlerSettings settings = work.handler();
    handler =
        new CommandHandler(
            CommandLine.resolve(settings.words(work.command()), false, System.getenv()),
            new ExecSettings(ID + "-" + job.uid(), null, Duration.ZERO, MAX_RESULT, Set.of()),
            Provisions.none(),
            new OutputFiles(
                Objects.requireNonNull(settings.output()),
                new ItemInputs(settings, work.command())::of,
                Outputs.inline(MAX_RESULT)),
            new Unguarded(),
            (attempt, line) -> {},
            /* onlyOldCalls= */ false);
    handler.joined(job.uid());
    send(new LedgerRequest.Open(job.uid(), summary().spec()));
  }

  /** Works for a while even if the queue is empty, because the run's next tick is far away. */
  @Override
  public void tick(JobSnapshot seen, boolean ready, Instant now) {
    if (now.isAfter(deadline)) {
      throw new IllegalStateException("The Job does not end: " + seen);
    }
    for (int polls = 0; ready && polls < 200 && !status().finished(); polls++) {
      for (MemoryQueue.Message message : servers.items().takeReady()) {
        if (isKilled() || !settle(new WorkItem(message.index(), message.body()))) {
          servers.items().publishRaw(message.headers(), message.body().array());
        }
      }
      if (!status().finished()) {
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  /** Runs an item if the ledger grants it, and returns whether its message is done with. */
  private boolean settle(WorkItem item) {
    Claim claim = new Claim(item.index(), 0, item.body(), false);
    ClaimOutcome answer = exchange(List.of(), List.of(claim)).claims().get(0);
    if (!(answer instanceof ClaimOutcome.Granted granted)) {
      return answer instanceof ClaimOutcome.Terminal;
    }
    Grant grant = new Grant(item.index(), granted.token());
    AttemptOutcome outcome = attempt(item, granted);
    // The collector waits for this lock, so a kill after the commit leaves the output uncollected.
    synchronized (servers.points()) {
      servers.points().itemsBegin();
      if (servers.points().isKilledAt("the commit of item " + item.index())) {
        // The attempt's files stay, as they do when a worker is killed.
        send(new LedgerRequest.Release(ID, List.of(grant), /* started= */ false));
        return false;
      }
      Commit commit = new Commit(grant, granted.attempt(), item.body(), outcome, 0);
      exchange(List.of(commit), List.of());
      servers.points().isKilledAt("the collection of item " + item.index());
      return true;
    }
  }

  private AttemptOutcome attempt(WorkItem item, ClaimOutcome.Granted granted) {
    CompletableFuture<AttemptOutcome> ended = new CompletableFuture<>();
    handler.start(
        new Assignment(
            job.name().value(),
            item.index(),
            granted.attempt(),
            granted.token(),
            1,
            item.body(),
            List::of),
        ended::complete);
    if (gate.awaitPause(ended::isDone)) {
      meanwhile.run();
      try {
        gate.open();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    AttemptOutcome outcome = ended.join();
    return outcome.kind() == AttemptOutcome.Kind.DONE ? outcome : withoutRetry(outcome);
  }

  private static AttemptOutcome withoutRetry(AttemptOutcome failure) {
    return new AttemptOutcome(
        AttemptOutcome.Kind.FAILED_FOR_GOOD,
        failure.exitCode(),
        failure.output(),
        failure.error(),
        "",
        System.currentTimeMillis(),
        0,
        List.of(),
        failure.file());
  }

  @Override
  public Status status() {
    return new Status(0, isKilled() || summary().ended(), Optional.empty());
  }

  @Override
  public void dismiss(Instant now) {
    // No item runs between two ticks.
  }

  @Override
  public void close() {
    handler.close();
    ledger.close();
  }

  private boolean isKilled() {
    return !servers.points().stoppedAt().isEmpty();
  }

  private LedgerReply.Exchanged exchange(List<Commit> commits, List<Claim> claims) {
    return (LedgerReply.Exchanged) send(new LedgerRequest.Exchange(ID, commits, claims));
  }

  private LedgerReply send(LedgerRequest request) {
    return ledger.send(request).toCompletableFuture().join();
  }

  private JobSnapshot summary() {
    return ledger.summary().orElseThrow();
  }

  /** Every command ends by itself once its gate is open. */
  private static final class Unguarded implements ProcessGuard {
    @Override
    public void add(int group) {}

    @Override
    public void remove(int group) {}
  }
}
