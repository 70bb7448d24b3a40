package io.gleaner.worker.cli;

import io.gleaner.config.JobName;
import io.gleaner.config.ServerUri;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.process.ThisHost;
import io.gleaner.reconnect.ServerWait;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The dealings of a worker with a Job that it has not joined. The coordinator may have been started
 * at the same time, so each of them waits for it.
 *
 * @param timeout how long to wait for the coordinator
 */
record JobContact(ServerUri ledger, JobName job, Duration timeout) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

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
   * Waits for a Job that has ended to be replaced, because joining it would end the worker. The
   * wait outlasts outages of the ledger.
   */
  void awaitReplacement(Consumer<String> notices) {
    AtomicBoolean told = new AtomicBoolean();
    Predicate<Optional<JobSummary>> replaced =
        state -> {
          boolean ended = state.filter(JobSummary::ended).isPresent();
          if (ended && !told.getAndSet(true)) {
            notices.accept(
                "Job %s has ended. Waiting for the coordinator to update its list.".formatted(job));
          }
          return !ended;
        };
    boolean unused =
        new ServerWait(timeout, notices)
            .connect(
                () -> {
                  try (RedisLedger connected = connect()) {
                    await(connected, replaced);
                    return true;
                  }
                });
  }

  private RedisLedger connect() {
    return RedisLedgers.connect(ledger, job.value(), "gleaner-worker");
  }

  private void await(RedisLedger connected, Predicate<Optional<JobSummary>> condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.test(connected.summary()) && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}
