package io.gleaner.simulation.history;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.OutputFile;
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
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.OutputSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** A pool of one worker that does what the project's script would do, on the run's own thread. */
final class SimulatedWorker implements WorkerPool {
  private static final String ID = "simulated";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final MemoryConnector servers;
  private final MemoryLedger ledger;
  private final Project project;
  private final OpenJob job;
  private final HandlerSettings handler;
  private final List<Driver.Attempt> attempts;
  private final Instant deadline = Instant.now().plus(TIMEOUT);

  SimulatedWorker(
      MemoryConnector servers,
      Project project,
      OpenJob job,
      HandlerSettings handler,
      List<Driver.Attempt> attempts) {
    this.servers = servers;
    this.ledger = servers.server().connect();
    this.project = project;
    this.job = job;
    this.handler = handler;
    this.attempts = attempts;
    send(new LedgerRequest.Open(job.uid(), summary().spec()));
  }

  static Sample sampleOf(WorkItem item) {
    Columns row = Columns.of(item.body());
    Function<String, String> cell = name -> row.values().get(row.names().indexOf(name)).text();
    return new Sample(
        cell.apply("name"), cell.apply("level"), cell.apply("reads").replaceFirst(".*/", ""));
  }

  /** Works for a while even if the queue is empty, because the run's next tick is far away. */
  @Override
  public void tick(JobSnapshot seen, boolean ready, Instant now) {
    if (now.isAfter(deadline)) {
      throw new IllegalStateException("The Job does not end: " + seen);
    }
    for (int polls = 0; ready && polls < 200 && !status().finished(); polls++) {
      for (MemoryQueue.Message message : servers.items().takeReady()) {
        if (isStopped() || !settle(new WorkItem(message.index(), message.body()))) {
          servers.items().publishRaw(message.headers(), message.body().array());
        }
      }
      if (!status().finished()) {
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  @Override
  public Status status() {
    return new Status(0, isStopped() || summary().ended(), Optional.empty());
  }

  @Override
  public void dismiss(Instant now) {
    // No item runs between two ticks.
  }

  @Override
  public void close() {
    ledger.close();
  }

  private boolean isStopped() {
    return !servers.points().stoppedAt().isEmpty();
  }

  /** Runs an item if the ledger grants it, and returns whether its message is done with. */
  private boolean settle(WorkItem item) {
    ClaimOutcome claim =
        exchange(List.of(), List.of(new Claim(item.index(), 0, item.body(), false)))
            .claims()
            .get(0);
    if (!(claim instanceof ClaimOutcome.Granted granted)) {
      return claim instanceof ClaimOutcome.Terminal;
    }
    Grant grant = new Grant(item.index(), granted.token());
    Sample sample = sampleOf(item);
    Path target = project.path(Project.output(sample.name()));
    AttemptOutcome outcome;
    if (project.shape().output()
        && !handler.get(JobSettings.PLANNED)
        && OutputSettings.isUpToDate(target, new ItemFiles(handler).whenNewer(item))) {
      outcome = outcome(0, "").with(OutputFile.at(RawPath.name(target)));
    } else {
      outcome =
          execute(
              sample,
              PrivateFile.of(target, job.name().value(), job.uid(), item.index(), grant.token())
                  .path());
      servers.points().itemsBegin();
      boolean killed = servers.points().isKilledAt("the commit of " + sample);
      attempts.add(new Driver.Attempt(sample, !killed && outcome.exitCode() == 0, !killed));
      if (killed) {
        send(new LedgerRequest.Release(ID, List.of(grant), /* started= */ false));
        return false;
      }
    }
    exchange(List.of(new Commit(grant, granted.attempt(), item.body(), outcome, 0)), List.of());
    return true;
  }

  private AttemptOutcome execute(Sample sample, Path output) {
    if (project.fails(sample)) {
      return outcome(9, "");
    }
    project.editInPlace(sample);
    String line = project.result(sample) + "\n";
    if (!project.shape().output()) {
      return outcome(0, line);
    }
    Project.write(output, line, Instant.now());
    return outcome(0, line).with(OutputFile.at(RawPath.name(output)));
  }

  private static AttemptOutcome outcome(int exitCode, String out) {
    return new AttemptOutcome(
        exitCode == 0 ? AttemptOutcome.Kind.DONE : AttemptOutcome.Kind.FAILED_FOR_GOOD,
        exitCode,
        Bytes.utf8(out),
        exitCode == 0 ? "" : "failed",
        "",
        System.currentTimeMillis(),
        0,
        List.of(),
        OutputFile.NONE);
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
}
