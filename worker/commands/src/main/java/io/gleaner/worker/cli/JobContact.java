package io.gleaner.worker.cli;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.CollectingRun;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.platform.ThisHost;
import io.gleaner.reconnect.ServerWait;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * The dealings of a worker with a Job that it has not joined. The coordinator may have been started
 * at the same time, so each of them waits for it.
 *
 * @param timeout how long to wait for the coordinator
 */
record JobContact(ServerUri ledger, JobName job, Duration timeout) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** After this time, a worker joins an unfinished Job even if no coordinator has updated it. */
  private static final Duration UNFINISHED_WAIT = Duration.ofMinutes(1);

  /** Reports why the worker cannot work. The report is lost if the Job is not opened in time. */
  void reportMisconfiguration(String sentence) {
    try (RedisLedger connected = connect()) {
      await(connected, Optional::isPresent);
      new WorkerReport(WorkerReport.Kind.MISCONFIGURED, ThisHost.name(), sentence)
          .sendTo(connected.streams())
          .toCompletableFuture()
          .join();
    }
  }

  /**
   * Waits until the coordinator has updated or redone the Job. Joining the old Job would end the
   * worker, or keep the coordinator from replacing it. The wait outlasts outages of the ledger.
   *
   * @param startNanos when this worker was started
   */
  void awaitUpdate(long startNanos, Notices notices) {
    new ServerWait(timeout, notices)
        .connect(() -> {
          try (RedisLedger connected = connect()) {
            Predicate<Optional<JobSnapshot>> updated =
                state -> state.isEmpty() || isCurrent(state.get(), connected, startNanos);
            if (!updated.test(connected.summary())) {
              notices.say(
                  "Waiting for the coordinator to update the list of Job %s.".formatted(job));
              await(connected, updated);
            }
            return true;
          }
        });
  }

  private static boolean isCurrent(JobSnapshot state, RedisLedger connected, long startNanos) {
    long ageMillis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    if (state.openedAt() >= state.now() - ageMillis) {
      return true;
    }
    if (!state.ended() && (ageMillis > UNFINISHED_WAIT.toMillis() || state.hasLiveWorkers())) {
      return true;
    }
    // A coordinator begins to collect only after its update.
    return CollectingRun.read(connected.streams())
        .exceptionally(outage -> Optional.empty())
        .toCompletableFuture()
        .join()
        .filter(run -> run.holder().equals(state.leader()))
        .isPresent();
  }

  private RedisLedger connect() {
    return RedisLedgers.connect(ledger, job.value(), "gleaner-worker");
  }

  /**
   * Waits for a condition, or until the Job has had no leader for the timeout. A coordinator that
   * leads may read its items for any length of time, as from a queue with {@code --until}.
   */
  private void await(RedisLedger connected, Predicate<Optional<JobSnapshot>> condition) {
    long lastLed = System.nanoTime();
    for (Optional<JobSnapshot> state = connected.summary();
        !condition.test(state);
        state = connected.summary()) {
      if (state.filter(summary -> !summary.leader().isEmpty()).isPresent()) {
        lastLed = System.nanoTime();
      } else if (System.nanoTime() - lastLed >= timeout.toNanos()) {
        return;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}
