package io.gleaner.worker.hosted;

import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Submission;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;

/**
 * Estimates how many slots a Job can use in this worker. The ledger says how many items are left,
 * but not always whether they can start: they may wait for a pause or a rate limit. The estimate
 * therefore also follows how many slots the Job has really used. Times are in milliseconds.
 */
final class Demand {
  /** A Job that leaves slots idle for this long does not need them. */
  static final long WINDOW_MILLIS = 1_000;

  /** How long a Job that has run nothing asks for no slot, before it is tried again with one. */
  private static final ExponentialBackoff RESTS =
      new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofSeconds(8));

  private long items;

  /** How many items a turn could get. Those that wait for a retry do not count before a turn. */
  private long available;

  /** How many attempts had failed when this worker last had a turn. */
  private long retriesSeen;

  /** Whether this worker's turn may start a second attempt at an item that runs elsewhere. */
  private boolean mayOvertake;

  /** Only a turn that has run an item can judge which others are slow. */
  private boolean turnHasRun;

  private int limit = Integer.MAX_VALUE;
  private long windowStart;
  private int windowPeak;
  private int rests;
  private boolean failed;
  private long restsUntil = Long.MIN_VALUE;

  /** Returns whether workers may start items of a submitted Job. */
  static boolean isOpen(JobSnapshot job) {
    return job.total() >= 0 && !job.ended() && !job.view().suspended() && !job.view().draining();
  }

  /**
   * Takes the number of items from a summary.
   *
   * @param worker the id under which this worker is registered with the Job, or empty
   */
  void update(JobSnapshot job, String worker) {
    long elsewhere =
        job.responsiveWorkers().stream()
            .filter(it -> !it.info().id().equals(worker))
            .mapToLong(it -> it.info().running())
            .sum();
    mayOvertake = job.spec().speculate() && !worker.isEmpty() && job.running() > 0;
    long taken = mayOvertake ? 0 : Math.min(job.running(), elsewhere);
    items = isOpen(job) ? job.unfinished() - taken : 0;
    long delayed = worker.isEmpty() ? job.submission().map(Submission::delayed).orElse(0L) : 0;
    retriesSeen = worker.isEmpty() ? retriesSeen : job.retries();
    // A worker claims its own retries the moment that they are due, so nobody else sees them due.
    // The ledger moves a failed item to another host only if a worker there is in its turn.
    boolean mayTakeOver = job.retries() > retriesSeen && !job.responsiveWorkers().isEmpty();
    available =
        Math.max(0, Math.min(items, Math.max(job.unfinished() - delayed, mayTakeOver ? 1 : 0)));
    failed |=
        job.workers().stream()
            .anyMatch(it -> it.info().id().equals(worker) && !it.info().error().isEmpty());
  }

  /** Asks for nothing until the next {@link #update}. */
  void forgetItems() {
    items = 0;
    available = 0;
    turnHasRun = false;
  }

  int slots(long now) {
    return now < restsUntil ? 0 : (int) Math.min(limit, available);
  }

  /** Returns whether the Job has items for this worker, but none ran when it last had a slot. */
  boolean isStalled() {
    return rests > 0 && items > 0;
  }

  /** Returns whether a turn has had an error, and no item has run since. */
  boolean hasFailed() {
    return failed;
  }

  /** Forgets the use so far, because the Job has not had its present slots for long enough. */
  void restartWindow(long now) {
    windowStart = now;
    windowPeak = 0;
  }

  /**
   * Records how many of its slots the Job has used at once since the last call.
   *
   * @return true if the Job begins to rest
   */
  boolean observe(int peak, int slots, long now) {
    windowPeak = Math.max(windowPeak, peak);
    if (peak > 0) {
      turnHasRun = true;
      rests = 0;
      failed = false;
      restsUntil = Long.MIN_VALUE;
    }
    if (peak < slots && now - windowStart < WINDOW_MILLIS) {
      return false;
    }
    boolean beginsRest = windowPeak == 0 && now >= restsUntil && !(mayOvertake && turnHasRun);
    if (beginsRest) {
      rest(now);
    }
    // The one spare slot shows when the Job can use more again.
    limit = peak >= slots ? Integer.MAX_VALUE : windowPeak + 1;
    restartWindow(now);
    return beginsRest;
  }

  /** Records that a turn has ended with an error. */
  void fail(long now) {
    failed = true;
    rest(now);
  }

  private void rest(long now) {
    restsUntil = now + RESTS.after(++rests).toMillis();
    limit = 1;
  }
}
