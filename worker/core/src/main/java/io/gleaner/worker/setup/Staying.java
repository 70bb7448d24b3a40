package io.gleaner.worker.setup;

import io.gleaner.failure.ExitCode;
import io.gleaner.failure.JobGoneException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.reconnect.ServerWait;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Serves one Job of a name after another. In between, the worker is not registered, so it is in the
 * way of no command.
 */
public record Staying(WorkerIdentity who, Notices notices) {
  /** The ledger announces every change, so reading it this often is only a safety net. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1_500);

  private static final Duration FOREVER = Duration.ofDays(36_500);

  /** The steps that differ between a worker's own process and another program. */
  public interface Host {
    /** Runs a new worker until it leaves its Job. */
    ExitCode serveOneJob() throws InterruptedException;

    boolean isStopRequested();

    /** Called when the worker begins to wait. The returned action is run when the wait is over. */
    default Runnable beginWaiting() {
      return () -> {};
    }
  }

  /** Returns a wait that outlasts any outage of the servers. */
  public static ServerWait endlessWait(Notices notices) {
    return new ServerWait(FOREVER, notices);
  }

  /** Returns the exit code once the worker has been stopped, or throws if it cannot go on. */
  public ExitCode serve(Host host) throws InterruptedException {
    while (true) {
      long openedAt;
      Runnable endWaiting = host.beginWaiting();
      try {
        openedAt = awaitWork().openedAt();
      } finally {
        endWaiting.run();
      }
      ExitCode code = ExitCode.STOPPED;
      try {
        code = host.serveOneJob();
      } catch (JobGoneException e) {
        if (!e.wasDeleted() && !hasJobAfter(openedAt)) {
          throw e;
        }
        notices.say("Job %s was deleted or replaced.".formatted(who.job()));
      }
      if (host.isStopRequested()) {
        return code == ExitCode.TERMINATED ? code : ExitCode.STOPPED;
      }
    }
  }

  /** Tells a Job that was replaced from a ledger that was flushed or rolled back. */
  private boolean hasJobAfter(long openedAt) {
    try (RedisLedger ledger = connect()) {
      return endlessWait(notices)
          .connect(ledger::summary)
          .filter(job -> job.openedAt() > openedAt)
          .isPresent();
    }
  }

  private RedisLedger connect() {
    return endlessWait(notices).connect(() -> who.connect("staying"));
  }

  private JobSnapshot awaitWork() throws InterruptedException {
    Semaphore changes = new Semaphore(0);
    try (RedisLedger ledger = connect()) {
      ledger.subscribe(
          new Ledger.Hints() {
            @Override
            public void changed() {
              changes.release();
            }
          });
      for (boolean first = true; ; first = false) {
        Optional<JobSnapshot> job = endlessWait(notices).connect(ledger::summary);
        if (job.filter(Staying::isOpen).isPresent()) {
          return job.get();
        }
        if (first) {
          notices.say("Waiting for Job %s to be filled, retried or resumed.".formatted(who.job()));
        }
        changes.tryAcquire(POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        changes.drainPermits();
      }
    }
  }

  private static boolean isOpen(JobSnapshot job) {
    return !job.ended() && !job.view().suspended() && !job.view().draining();
  }
}
