package io.gleaner.coordinator.control.service;

import io.gleaner.coordinator.control.Event;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.control.service.RecordedWorkerPool.AppliedLedger;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.job.JobStatus;
import io.gleaner.coordinator.job.ObservedWorker;
import io.gleaner.coordinator.job.ObservedWorker.WorkerPhase;
import io.gleaner.coordinator.job.WorkQueueFailures;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.runner.ExcusedDeaths;
import io.gleaner.coordinator.runner.WorkerDeath;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The failed workers of a WorkQueueJob: revokes their leases, reports their deaths, and excuses
 * those that an item may have killed.
 */
final class RecordedDeaths {
  private static final String SOURCE = "job-controller";

  /** 128 + SIGKILL, for a worker whose exit code nobody saw. */
  private static final int KILLED = 137;

  private final Leader leader;
  private final AppliedLedger ledger;
  private final ExcusedDeaths undecided = new ExcusedDeaths();
  private final Set<String> revoked = new HashSet<>();
  private final Set<String> excused = new HashSet<>();
  private final List<Event> events = new ArrayList<>();

  /** Excused deaths that count after all, and are not in the stored status yet. */
  private int uncounted;

  RecordedDeaths(Leader leader, AppliedLedger ledger) {
    this.leader = leader;
    this.ledger = ledger;
  }

  /** Deals with the workers that have failed since the last call. */
  void notice(
      List<ObservedWorker> workers, JobSpec spec, JobStatus status, JobSummary job, Instant now) {
    for (ObservedWorker worker : workers) {
      if (worker.phase() instanceof WorkerPhase.Failed failed && !revoked.contains(worker.id())) {
        // It has ended, with all that it had started.
        LedgerReply held = ledger.ask(token -> new LedgerRequest.Revoke(token, worker.id()));
        revoked.add(worker.id());
        if (!status.settled().contains(worker.id()) && !job.ended()) {
          int exitCode = failed.exits().isEmpty() ? KILLED : failed.exits().get(0).code();
          judge(worker, WorkerDeath.of(worker.id(), exitCode, held, job.spec().chunk()), spec, now);
        }
      }
    }
    for (String worker : undecided.takeUnexplained(job, ledger.outcomes(), now)) {
      uncounted++;
      warn("WorkerFailed", WorkerPool.countedSentence(worker), now);
    }
  }

  private void judge(ObservedWorker worker, WorkerDeath death, JobSpec spec, Instant now) {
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

  /** Returns the workers that are to be replaced at once, without being counted. */
  Set<String> excused() {
    return excused;
  }

  /** Returns the status with the excused deaths that count after all. */
  JobStatus counted(JobStatus status) {
    return status.isFinished() ? status : WorkQueueFailures.count(status, uncounted);
  }

  /** Reports what has happened, once the status that came of {@link #counted} is stored. */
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
