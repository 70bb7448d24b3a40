package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.loop.RecordedWorkerPool.AppliedLedger;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.ObservedWorker;
import io.gleaner.coordinator.controller.job.ObservedWorker.WorkerPhase;
import io.gleaner.coordinator.controller.job.WorkQueueFailures;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.lifecycle.ExcusedDeaths;
import io.gleaner.coordinator.lifecycle.WorkerDeath;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Handles the failed workers of a WorkQueueJob. It revokes their leases and reports their deaths. A
 * death that an item may have caused is excused, which means that it does not count towards the
 * Job's backoffLimit.
 */
final class RecordedDeaths {
  private static final String SOURCE = "job-controller";

  /** The exit code to assume when a worker's real one is unknown (128 + SIGKILL). */
  private static final int KILLED = 137;

  private final Leader leader;
  private final AppliedLedger ledger;
  private final ExcusedDeaths undecided = new ExcusedDeaths();
  private final Set<String> revoked = new HashSet<>();
  private final Set<String> excused = new HashSet<>();
  private final List<Event> events = new ArrayList<>();

  /**
   * The number of deaths that were first excused but must count after all, and are not yet in the
   * stored status.
   */
  private int uncounted;

  RecordedDeaths(Leader leader, AppliedLedger ledger) {
    this.leader = leader;
    this.ledger = ledger;
  }

  /** Handles the workers that have failed since the last call. */
  void notice(
      List<ObservedWorker> workers, JobSpec spec, JobStatus status, JobSnapshot job, Instant now) {
    for (ObservedWorker worker : workers) {
      if (worker.phase() instanceof WorkerPhase.Failed failed && !revoked.contains(worker.id())) {
        // Revoking is safe, because the worker and all its child processes have ended.
        LedgerReply held = ledger.ask(token -> new LedgerRequest.Revoke(token, worker.id()));
        revoked.add(worker.id());
        if (!status.settled().contains(worker.id()) && !job.ended()) {
          int exitCode = failed.exits().isEmpty() ? KILLED : failed.exits().get(0).code();
          classify(
              worker, WorkerDeath.of(worker.id(), exitCode, held, job.spec().chunk()), spec, now);
        }
      }
    }
    for (String worker : undecided.takeUnexplained(job, ledger.outcomes(), now)) {
      uncounted++;
      warn("WorkerFailed", WorkerPool.countedSentence(worker), now);
    }
  }

  private void classify(ObservedWorker worker, WorkerDeath death, JobSpec spec, Instant now) {
    if (!death.isOrderly()) {
      warn("WorkerDied", death.sentence(), now);
    }
    boolean ignored = WorkQueueFailures.isIgnored(spec, worker);
    if (death.hasSuspects() && WorkQueueFailures.mayExcuse(spec, worker)) {
      excused.add(worker.id());
      if (!ignored) {
        undecided.add(death);
      }
    } else if (ignored && death.exitCode() == ExitCode.STOPPED.code()) {
      // An item may have sent the SIGTERM.
      excused.add(worker.id());
    }
  }

  /**
   * Returns the ids of the failed workers that are replaced at once and do not count towards the
   * backoffLimit.
   */
  Set<String> excused() {
    return excused;
  }

  /** Returns the status with its failure count raised by the deaths that are no longer excused. */
  JobStatus counted(JobStatus status) {
    return status.isFinished() ? status : WorkQueueFailures.count(status, uncounted);
  }

  /**
   * Logs and records the pending events. Call it after the status that was derived from {@link
   * #counted} has been stored.
   */
  void stored(StoredObject object, JobSpec spec, JobStatus before, JobStatus after, Instant now) {
    uncounted = 0;
    WorkQueueFailures.newWait(spec, before, after, now).ifPresent(it -> warn("BackOff", it, now));
    List<Event> pending = List.copyOf(events);
    events.clear();
    pending.forEach(event -> leader.say("workqueuejob " + object.name() + ": " + event.message()));
    leader.tell(object, pending);
  }

  private void warn(String reason, String sentence, Instant now) {
    events.add(Event.of(Event.Type.WARNING, SOURCE, reason, sentence, now));
  }
}
