package io.gleaner.coordinator.session;

import io.gleaner.coordinator.picture.FailedItems;
import io.gleaner.coordinator.picture.FailedItems.FailedItem;
import io.gleaner.coordinator.picture.JobHistory;
import io.gleaner.coordinator.picture.JobPicture;
import io.gleaner.coordinator.picture.RateMeter;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading.ItemInHand;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks at a Job for who wants to see it, and changes nothing. For one thread. */
public final class JobWatch {
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long PATIENCE_SECONDS = 2;
  private static final int MOST_IN_HAND = 5_000;
  private static final int MOST_FAILED = 500;

  private final JobSession session;
  private final Supplier<OptionalLong> total;
  private final Supplier<JobHistory> history;
  private final RateMeter rate = new RateMeter();
  private FailedItems failed = FailedItems.NONE;

  /** The state that they were read in. */
  private long generation;

  private final ReentrantLock looking = new ReentrantLock();
  private @Nullable JobPicture last;
  private long lookedAt;

  /** Has not looked yet; the total may be known before the ledger is told, the history empty. */
  public JobWatch(JobSession session, Supplier<OptionalLong> total, Supplier<JobHistory> history) {
    this.session = session;
    this.total = total;
    this.history = history;
  }

  /** The Job as it is now; waits for the ledger. A permanent error if the Job is gone. */
  public JobPicture look() {
    JobSummary job = session.summary();
    List<ItemInHand> inHand =
        job.leased() == 0 ? List.of() : session.read(ledger -> ledger.inHand(MOST_IN_HAND));
    noteFailed(job);
    long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    OptionalDouble ofLate = rate.update(now, job.done() + job.failed());
    return JobPicture.of(job, total.get(), inHand, failed, ofLate, history.get());
  }

  /**
   * The Job as it was a moment ago, or is now if wanted {@code anew}, for any number of threads. A
   * transient error, if the ledger has not answered another one for a while.
   */
  public JobPicture share(boolean anew) {
    try {
      if (!looking.tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        throw GleanerException.unreachable("The ledger does not answer; trying again.", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("The page is being closed.", e);
    }
    try {
      if (last == null || anew || System.nanoTime() - lookedAt >= FRESH_NANOS) {
        last = look();
        lookedAt = System.nanoTime();
      }
      return last;
    } finally {
      looking.unlock();
    }
  }

  /** Reads them only when there are others, and not all where there are many. */
  private void noteFailed(JobSummary job) {
    long known = failed.items().size() + failed.others();
    boolean more = failed.items().size() == MOST_FAILED && job.failed() > known;
    if (generation == job.generation() && (more || job.failed() == known)) {
      failed = new FailedItems(failed.items(), job.failed() - failed.items().size());
      return;
    }
    List<FailedItem> items = new ArrayList<>();
    List<NumberedDeadLetter> page;
    do {
      long from = items.isEmpty() ? 0 : items.get(items.size() - 1).index() + 1;
      page = session.read(ledger -> ledger.deadLetters(from, MOST_FAILED - items.size()));
      page.forEach(letter -> items.add(FailedItem.of(letter)));
    } while (!page.isEmpty() && items.size() < MOST_FAILED);
    generation = job.generation();
    failed = new FailedItems(List.copyOf(items), Math.max(0, job.failed() - items.size()));
  }
}
