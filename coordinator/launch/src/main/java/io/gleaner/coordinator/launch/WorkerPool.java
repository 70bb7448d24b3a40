package io.gleaner.coordinator.launch;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The workers of one Job on one backend. The pool keeps them running by the rules of a Kubernetes
 * Job with a work queue. Only {@link #killAll} may be called from other threads.
 */
public interface WorkerPool extends AutoCloseable {
  /**
   * Starts and stops workers as the Job's state requires. It is called several times a second, and
   * throws if no worker can be started any more. A suspended Job has no workers.
   *
   * @param ready whether the Job's queue exists; no worker starts before it does
   */
  void tick(JobSnapshot job, boolean ready, Instant now);

  /**
   * Changes the run's parallelism, in the unit of its own {@code -p}. It takes effect with the next
   * {@link #tick}. A pool never stops a busy worker for this, but lowers its {@link #slots}.
   *
   * @param parallelism at least 1
   * @return a phrase for the new parallelism, such as "8 items at once"
   * @throws GleanerException a configuration error if the pool cannot be scaled to this number
   */
  default String scale(int parallelism) {
    throw GleanerException.configuration(
        "This Job's workers were started separately, so start or stop some of them instead.");
  }

  /**
   * Returns how many slots the workers should have, by id. Workers that are left out keep theirs.
   * The run passes the numbers on through the ledger, so a backend needs no way to reach a worker.
   * A worker with 0 slots finishes its running items and then exits with code 75.
   */
  default Map<String, Integer> slots() {
    return Map.of();
  }

  /**
   * Returns true if a worker is on its way that has not registered with the Job yet, and that may
   * run on another host than the others. Items that have failed then wait for it, for a while.
   */
  default boolean expectsHosts(JobSnapshot job) {
    return false;
  }

  /**
   * Starts no more workers on a host whose items fail there and succeed elsewhere, and lets those
   * that run there finish their items and exit. The run has already told the user. A pool need not
   * do anything, because the ledger grants that host only probes while another one works.
   *
   * @param host the name in its workers' heartbeats, which may be unknown to this pool
   * @param reason a clause for the user
   */
  default void leaveOut(String host, String reason) {}

  /** Undoes {@link #leaveOut}, so that the host can be tried again. */
  default void readmit(String host) {}

  /** Returns how many items may run at once on all hosts together, once that is known. */
  default OptionalInt capacity() {
    return OptionalInt.empty();
  }

  /**
   * Tells the pool what the waiting items need. It is called before {@link #tick}, and only if
   * items differ in their needs.
   */
  default void observe(Backlog backlog) {}

  /**
   * Returns the capacities of the largest workers that the pool has or could start, once they are
   * all known. An item that fits in none of them becomes a dead letter.
   */
  default Optional<List<Size>> largestWorkers() {
    return Optional.empty();
  }

  /** Returns the workers that the pool would start for items that have run out of memory. */
  default Optional<Backlog.Growth> growth() {
    return Optional.empty();
  }

  /** Returns whether the pool starts the workers itself, and so explains why there are none. */
  default boolean startsWorkers() {
    return true;
  }

  /** Returns the pool's state as of the last call. */
  Status status();

  /** Asks all workers to stop gracefully and starts no more. It is called until none is left. */
  void dismiss(Instant now);

  /** Applies the run's verdict on a worker that was reported to the {@link PoolListener}. */
  default void settle(String workerId, WorkerEnd end, Instant now) {}

  /** Counts an excused worker towards the back-off limit, because none of its items killed it. */
  default void countExcused(String workerId, Instant now) {}

  /** Returns the sentence with which a pool reports that it has counted an excused worker. */
  static String countedSentence(String workerId) {
    return "the items of worker %s have succeeded since, so its death counts towards the back-off limit."
        .formatted(workerId);
  }

  /** Returns whether the pool has tried in vain to reach these workers. It may be closed. */
  default boolean cannotReach(Leftover workers) {
    return false;
  }

  /** Returns the command that logs in to a worker's host, or nothing if it has no such host. */
  default List<String> loginTo(String workerId) {
    return List.of();
  }

  /** Kills all workers without waiting for them. */
  default void killAll() {}

  /**
   * Makes {@link #close} leave alone what another run may have adopted, because that run has taken
   * the Job over.
   */
  default void disown() {}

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
