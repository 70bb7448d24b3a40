package io.gleaner.coordinator.launch;

import io.gleaner.ledger.JobSummary;
import java.time.Instant;
import java.util.Optional;

/**
 * The workers of one Job on a {@link WorkerBackend}. The pool keeps them running by the rules of a
 * Kubernetes Job with a work queue. Only {@link #killAll} may be called from other threads.
 */
public interface WorkerPool extends AutoCloseable {
  /**
   * Starts and stops workers as the Job's state requires. It is called several times a second, and
   * throws if no worker can be started any more. A suspended Job has no workers.
   *
   * @param ready whether the Job's queue exists; no worker starts before it does
   */
  void tick(JobSummary job, boolean ready, Instant now);

  /** Returns the pool's state as of the last call. */
  Status status();

  /** Asks all workers to stop gracefully and starts no more. It is called until none is left. */
  void dismiss(Instant now);

  /** Applies the run's verdict on a worker that was reported to the {@link WorkerListener}. */
  default void settle(String workerId, WorkerEnd end, Instant now) {}

  /** Counts an excused worker towards the back-off limit, because none of its items killed it. */
  default void countExcused(String workerId, Instant now) {}

  /** Returns the sentence with which a pool reports that it has counted an excused worker. */
  static String countedSentence(String workerId) {
    return "the items of worker %s have succeeded since, so its death counts towards the back-off limit."
        .formatted(workerId);
  }

  /** Kills all workers without waiting for them. */
  default void killAll() {}

  /** Stops the remaining workers and removes what the pool created, within a bounded time. */
  @Override
  default void close() {}

  /**
   * The state of a pool.
   *
   * @param atWork how many workers have not ended
   * @param finished whether the pool will start no more workers because the Job is over
   * @param failure why the Job cannot continue, such as {@code BackoffLimitExceeded}
   */
  record Status(long atWork, boolean finished, Optional<String> failure) {}
}
