package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.lifecycle.ExcusedDeaths.Outcomes;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.report.WorkerLine;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles what a backend reports about its workers: it passes on their messages, frees the items of
 * those that have ended, and tells the pool how each end counts. Reports arrive on any thread, and
 * those that change something are handled on the thread of the {@link PollingLoop}.
 */
final class BackendEvents implements PoolListener {
  private final JobSession session;
  private final LoopEvents events;
  private final JobPoller poller;
  private final Notices notices;
  private final InstantSource time;
  private final LoopState loop;
  private final ExcusedDeaths excused = new ExcusedDeaths();
  private final LastMessages lastMessages = new LastMessages();

  /** Why workers are halting, for the errors of the attempts that are lost with them. */
  private final Map<String, String> haltReasons = new ConcurrentHashMap<>();

  private Consumer<String> startFailures = reason -> {};
  private Consumer<WorkerLine.Image> images = image -> {};
  private FrontEnd frontEnd = FrontEnd.RUN;
  private @Nullable WorkerPool pool;

  /** What the handling of a report needs to know about the loop. */
  interface LoopState {
    /** Returns whether the queue exists, so that workers may start. */
    boolean isReady();

    /** Returns whether the run is ending before its Job. */
    boolean isStopping();
  }

  BackendEvents(
      JobSession session,
      LoopEvents events,
      JobPoller poller,
      Notices notices,
      InstantSource time,
      LoopState loop) {
    this.session = session;
    this.events = events;
    this.poller = poller;
    this.notices = notices;
    this.time = time;
    this.loop = loop;
  }

  /** Makes this listener tell the owner, in its own terms, why workers cannot start. */
  void explainTo(RunOwner owner) {
    startFailures = owner::workerCannotStart;
    frontEnd = owner.frontEnd();
  }

  /** Makes this listener pass on which images the workers have. */
  void reportImagesTo(Consumer<WorkerLine.Image> listener) {
    images = listener;
  }

  /** Sets the pool whose workers are reported. */
  void settleIn(WorkerPool workers) {
    pool = workers;
  }

  /** Tells the pool about earlier deaths that have turned out not to be the fault of any item. */
  void countUnexplainedDeaths(JobSnapshot job, WorkerPool workers) {
    for (String id : excused.takeUnexplained(job, Outcomes.of(session), time.instant())) {
      workers.countExcused(id, time.instant());
    }
  }

  @Override
  public void remark(String sentence) {
    notices.remark(sentence);
  }

  @Override
  public FrontEnd frontEnd() {
    return frontEnd;
  }

  @Override
  public void mayVanish(String workerId, String reason) {
    events.add(() -> session.asLeader(token -> new LedgerRequest.Excuse(token, workerId, reason)));
  }

  @Override
  public void exited(String workerId, int exitCode) {
    events.add(() -> workerEnded(workerId, exitCode, /* outOfMemory= */ false));
  }

  @Override
  public void ranOutOfMemory(String workerId, int exitCode) {
    events.add(() -> workerEnded(workerId, exitCode, /* outOfMemory= */ true));
  }

  @Override
  public void contactLost(String workerId, String reason) {
    events.add(() -> workerLost(workerId, reason));
  }

  @Override
  public void gone(String workerId, String reason) {
    events.add(() -> session.revoke(workerId, reason, /* refund= */ true));
  }

  /** The worker may still be running its items, so its leases are not revoked. */
  private void workerLost(String id, String reason) {
    WorkerPool workers = Objects.requireNonNull(pool, "events are handled only while watching");
    if (loop.isStopping()) {
      workers.dismiss(time.instant());
    } else {
      JobSnapshot job = poller.poll();
      if (!job.ended() && !job.view().suspended()) {
        notices.say(
            "lost contact with worker %s: %s. It keeps its items until their leases expire."
                .formatted(id, reason));
      }
    }
    workers.settle(id, new WorkerEnd.ContactLost(), time.instant());
  }

  @Override
  public void line(String workerId, String line) {
    WorkerLine parsed = WorkerLine.parse(line);
    if (parsed instanceof WorkerLine.Image image) {
      images.accept(image);
    } else if (parsed instanceof WorkerLine.Blocked blocked) {
      haltReasons.put(
          workerId, FailedAttempt.LOST + ", which exited because " + blocked.sentence());
      notices.say(blocked.sentence() + ", so its worker exits.");
    } else if (!(parsed instanceof WorkerLine.Exit)) {
      lastMessages.add(workerId, parsed);
      notices.say(line.startsWith("gleaner: ") ? line.substring("gleaner: ".length()) : line);
    }
  }

  private void workerEnded(String id, int exitCode, boolean outOfMemory) {
    WorkerPool workers = Objects.requireNonNull(pool, "events are handled only while watching");
    lastMessages.take(id).filter(it -> exitCode == ExitCode.USAGE.code()).ifPresent(startFailures);
    if (exitCode == 0) {
      workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
      return;
    }
    // The worker's commands are dead by now, so its items can go to other workers at once.
    String reason =
        outOfMemory
            ? FailedAttempt.OUT_OF_MEMORY + ", which killed its worker"
            : Objects.requireNonNullElse(haltReasons.remove(id), "");
    LedgerReply revoked = session.revoke(id, reason, /* refund= */ false);
    WorkerDeath death = WorkerDeath.of(id, exitCode, revoked, session.spec().chunk());
    if (loop.isStopping()) {
      workers.dismiss(time.instant());
      workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
      return;
    }
    JobSnapshot job = poller.poll();
    if (!death.isOrderly() && !(job.ended() && exitCode == ExitCode.JOB_FAILED.code())) {
      notices.say(outOfMemory ? death.outOfMemorySentence() : death.sentence());
    }
    if (death.hasSuspects() && !job.ended()) {
      // Items that exhaust the memory together explain the death, even if each succeeds later.
      if (!outOfMemory) {
        excused.add(death);
      }
      workers.settle(id, new WorkerEnd.Excused(), time.instant());
      return;
    }
    if (exitCode == ExitCode.STOPPED.code()) {
      // Update the pool first, because a worker that stopped for a suspended Job must not count as
      // failed.
      workers.tick(job, loop.isReady(), time.instant());
    }
    workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
  }
}
