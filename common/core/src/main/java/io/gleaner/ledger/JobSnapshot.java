package io.gleaner.ledger;

import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a Job's state and counters. The components follow the order of the reply of {@code
 * summary.lua}.
 *
 * @param generation increases each time the Job is reopened
 * @param told true if the {@code --on-end} notification of this generation has been delivered
 * @param openedAt when the Job was opened, in milliseconds since the epoch on the Redis clock
 * @param mark the number of input items that the broker has confirmed, or all of them if the Job
 *     sorts its items
 * @param total the number of input items plus found items, or -1 until the Job is sealed
 * @param failed the number of dead letters
 * @param leased the number of leases, including those of prefetched items and those whose expiry
 *     has not been noticed yet
 * @param retries the number of attempts that failed or were lost
 * @param resultsFrom the position of the first uncollected result
 * @param waitingResultBytes the total size of the uncollected results
 * @param pausedMillis the time left of a pause that an exit code requested; 0 if there is none
 * @param leader the process that holds the lead; empty if there is none
 * @param cancelled how many of the {@code failed} items a user has cancelled
 * @param continuations the number of attempts that were stopped at no cost after saving a
 *     checkpoint
 * @param failingHosts the hosts that are paused or left out, in the order of their names
 * @param estimatedMillis the time left, as the leader estimates it from the weights of a sorted
 *     Job; 0 if it cannot tell, and -1 if no leader makes such estimates
 * @param soloWaiters the unfinished items that wait by themselves instead of pausing the Job
 * @param createdAt when the Job was first opened, on the clock of {@code openedAt}, which moves
 *     each time the Job is reopened
 * @param endedAt when the Job ended or was last found to be up to date, on the same clock; 0 if it
 *     is active, or if a process of 0.6.0 or earlier ended it
 * @param submission present if the Job was submitted
 */
public record JobSnapshot(
    String job,
    String uid,
    long generation,
    LedgerSpec spec,
    JobView view,
    boolean told,
    long openedAt,
    long mark,
    long total,
    long done,
    long failed,
    long leased,
    long retries,
    long waitingResults,
    long resultsFrom,
    long waitingResultBytes,
    long pausedMillis,
    String leader,
    long now,
    List<RegisteredWorker> workers,
    long cancelled,
    long continuations,
    List<FailingHost> failingHosts,
    long estimatedMillis,
    SoloWaiters soloWaiters,
    long createdAt,
    long endedAt,
    Optional<Submission> submission) {
  /** Creates the summary of a Job that was never reopened, and whose time of ending is unknown. */
  public JobSnapshot(
      String job,
      String uid,
      long generation,
      LedgerSpec spec,
      JobView view,
      boolean told,
      long openedAt,
      long mark,
      long total,
      long done,
      long failed,
      long leased,
      long retries,
      long waitingResults,
      long resultsFrom,
      long waitingResultBytes,
      long pausedMillis,
      String leader,
      long now,
      List<RegisteredWorker> workers,
      long cancelled,
      long continuations,
      List<FailingHost> failingHosts,
      long estimatedMillis,
      SoloWaiters soloWaiters) {
    this(
        job,
        uid,
        generation,
        spec,
        view,
        told,
        openedAt,
        mark,
        total,
        done,
        failed,
        leased,
        retries,
        waitingResults,
        resultsFrom,
        waitingResultBytes,
        pausedMillis,
        leader,
        now,
        workers,
        cancelled,
        continuations,
        failingHosts,
        estimatedMillis,
        soloWaiters,
        openedAt,
        0,
        Optional.empty());
  }

  /** Returns true if the worker may still be running an item, because a lease may be valid. */
  public boolean isLive(RegisteredWorker worker) {
    return !isSilent(worker) || worker.heldItems() > 0;
  }

  /**
   * Returns what follows the Job's name in the names of its queues, or nothing if it is a submitted
   * Job without queues.
   */
  public Optional<String> queueSuffix() {
    return submission.isEmpty()
        ? Optional.of("")
        : submission
            .filter(Submission::hasQueues)
            .map(it -> Submission.queueSuffix(uid, it.queues()));
  }

  /** Returns whether the ledger keeps the Job's items, so that it needs no broker. */
  public boolean hasList() {
    return submission.filter(Submission::hasList).isPresent();
  }

  /** Returns true if any worker {@linkplain #isLive is live}. */
  public boolean hasLiveWorkers() {
    return workers.stream().anyMatch(this::isLive);
  }

  /** Returns true if the worker has sent no heartbeat for a short lease. */
  public boolean isSilent(RegisteredWorker worker) {
    return now - worker.seenAt() >= spec.shortLeaseMillis();
  }

  /** Returns the workers that are not {@linkplain #isSilent silent}. */
  public List<RegisteredWorker> responsiveWorkers() {
    return workers.stream().filter(it -> !isSilent(it)).toList();
  }

  /** Returns true if a worker that does not answer may still be running an item. */
  public boolean hasLostHolder() {
    return workers.stream().anyMatch(it -> isSilent(it) && isLive(it));
  }

  /**
   * Estimates how many items are running. The ledger cannot tell a running item from one that waits
   * for a slot at its worker, so this is the number of leased items, capped at the slots of the
   * live workers. A chunk counts with as many items as its worker can run at once.
   */
  public long running() {
    long slots = 0;
    long singles = leased;
    long inChunks = 0;
    for (RegisteredWorker worker : workers) {
      singles -= worker.chunks();
      if (isLive(worker)) {
        slots += worker.info().slots();
        inChunks += Math.min(worker.info().slots(), worker.chunks() * spec.chunk());
      }
    }
    return Math.min(Math.max(0, singles) + Math.min(inChunks, unfinished()), slots);
  }

  /** Returns true if the Job is complete or has failed. Workers may still be shutting down. */
  public boolean ended() {
    return view.phase().terminal();
  }

  /**
   * Returns true if no attempt that has started can still be committed. It is not enough that the
   * Job is over: the lease of a silent worker counts again if a retry reopens the Job.
   */
  public boolean allAttemptsAreOver() {
    // A commit that came after the end leaves a lease too, but its worker has given the item up.
    return view.isOver() && (leased == 0 || workers.stream().allMatch(this::isLive));
  }

  /** Returns the number of done items of the whole list, with those that an update has kept. */
  public long doneOfList() {
    return spec.keptItems() + done;
  }

  /** Returns the number of items known so far, counting both input items and found items. */
  public long filled() {
    return Math.max(mark, total);
  }

  /**
   * Returns the number of items that have neither finished nor started, which is the work available
   * to additional workers. The queue's depth cannot give this number, because one message may hold
   * many items.
   */
  public long waiting() {
    return Math.max(0, unfinished() - running());
  }

  /** Returns how many of the items that are known so far have not ended. */
  public long unfinished() {
    return Math.max(0, filled() - done - failed);
  }

  /** Returns true if nothing is granted because too many results are uncollected. */
  public boolean resultsAreFull() {
    long limit = spec.maxWaitingResultBytes();
    return limit != LedgerSpec.UNSET && waitingResultBytes >= limit;
  }

  /** Returns true if items could start, but there is no live worker. */
  public boolean lacksWorkers() {
    return waiting() > 0 && !view.suspended() && !ended() && !hasLiveWorkers();
  }

  /**
   * A worker with the times of its registration and of its last heartbeat, in milliseconds on the
   * Redis clock.
   *
   * @param heldItems how many extended leases the worker has; 0 unless its heartbeat is overdue
   * @param heldUntil when the last of those leases expires
   * @param chunks how many chunks the worker has leased
   */
  public record RegisteredWorker(
      WorkerInfo info,
      long registeredAt,
      long seenAt,
      long heldItems,
      long heldUntil,
      long chunks) {
    /** Creates the record of a worker without extended leases and chunks. */
    public RegisteredWorker(WorkerInfo info, long registeredAt, long seenAt) {
      this(info, registeredAt, seenAt, 0, 0, 0);
    }

    /** Returns a copy with these extended leases. */
    public RegisteredWorker holding(long items, long until) {
      return new RegisteredWorker(info, registeredAt, seenAt, items, until, chunks);
    }

    /** Returns a copy with this many chunks. */
    public RegisteredWorker withChunks(long count) {
      return new RegisteredWorker(info, registeredAt, seenAt, heldItems, heldUntil, count);
    }
  }
}
