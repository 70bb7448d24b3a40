package io.gleaner.coordinator.watch.page;

import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.standstill.Standstill;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.watch.itemlog.ItemLog;
import io.gleaner.coordinator.watch.itemlog.LastLines;
import io.gleaner.coordinator.watch.itemlog.LogSource;
import io.gleaner.coordinator.watch.statistics.FailedItems;
import io.gleaner.coordinator.watch.statistics.FailedItems.FailedItem;
import io.gleaner.coordinator.watch.statistics.JobHistory;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.watch.statistics.RateMeter;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes read-only snapshots of a Job for display. {@link #look} is not thread-safe. */
public final class OverviewReader {
  private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long LOCK_TIMEOUT_SECONDS = 2;
  private static final int MAX_LEASED_ITEMS = 5_000;
  private static final int MAX_FAILED_ITEMS = 500;

  private final JobSession session;
  private final Supplier<OptionalLong> total;
  private final Supplier<JobHistory> history;
  private final JobFiles files;
  private final StandstillWatch standstills;
  private final EarlierResults earlier;
  private final ItemNames names;
  private final LastLines lastLines;
  private final RateMeter rate = new RateMeter();
  private FailedItems failed = FailedItems.NONE;

  /** The Job's generation when the failed items were last read. */
  private long generation;

  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable JobOverview last;
  private long lastTakenAt;

  /** The log that was asked for last. It is kept so that only its new part has to be read. */
  private @Nullable ItemLog openLog;

  /**
   * Creates a reader that has not read the Job yet.
   *
   * @param total supplies the number of items, which may be known before the ledger has it
   * @param history supplies the Job's history, which may be empty
   */
  public OverviewReader(
      JobSession session,
      Supplier<OptionalLong> total,
      Supplier<JobHistory> history,
      JobFiles files,
      StandstillWatch standstills) {
    this.standstills = standstills;
    this.files = files;
    this.earlier = files.earlier();
    this.names = files.itemNames();
    this.lastLines = new LastLines(files.logs(), names);
    this.session = session;
    this.total = total;
    this.history = history;
  }

  /**
   * Returns a snapshot of the Job, waiting for the ledger if necessary. Throws a permanent error if
   * the Job no longer exists.
   */
  public JobOverview look() {
    JobSummary job = session.summary();
    standstills.observe(job);
    List<LeasedItem> leasedItems =
        job.leased() == 0
            ? List.of()
            : session.read(ledger -> ledger.leasedItems(MAX_LEASED_ITEMS));
    updateFailedItems(job);
    long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    long done = ListCounts.of(job, OptionalLong.empty(), earlier.kept()).done();
    OptionalDouble recentRate = rate.update(now, done + job.failed());
    return JobOverview.of(job, total.get(), leasedItems, failed, recentRate, history.get())
        .withWorkers(workers -> lastLines.addTo(workers, session.logFeed()))
        .withStandstill(
            standstills
                .current()
                .filter(it -> !job.view().isOver())
                .map(Standstill::message)
                .orElse(""));
  }

  /**
   * Returns the last lines of the logs of an item's attempts. May be called from any thread.
   *
   * @param number the item's number, from 1, or the negative index of an item that was done before
   *     an update
   */
  public synchronized List<String> log(long number) {
    if (number < 0) {
      LogSource past = LogSource.past(files.pastLogs(), names, earlier);
      return new ItemLog(past, earlier.numbering().toLog(number) + 1L).read(LogFeed.NONE, List::of);
    }
    if (openLog == null || openLog.number() != number) {
      openLog = new ItemLog(LogSource.current(files.logs(), names), number);
    }
    return openLog.read(
        session.logFeed(), () -> session.read(ledger -> ledger.leasedItems(MAX_LEASED_ITEMS)));
  }

  /**
   * Returns a snapshot that is less than a second old, or a new one if {@code refresh} is set. May
   * be called from any thread. Throws a transient error after waiting two seconds for another
   * thread's call to the ledger.
   */
  public JobOverview share(boolean refresh) {
    try {
      if (!lock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw GleanerException.unreachable("The ledger does not answer; trying again.", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("The page is being closed.", e);
    }
    try {
      if (last == null || refresh || System.nanoTime() - lastTakenAt >= MAX_AGE_NANOS) {
        last = look();
        lastTakenAt = System.nanoTime();
      }
      return last;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Updates the list of failed items. It reads them only if the list may have changed, and reads at
   * most {@link #MAX_FAILED_ITEMS}.
   */
  private void updateFailedItems(JobSummary job) {
    long known = failed.items().size() + failed.others();
    boolean more = failed.items().size() == MAX_FAILED_ITEMS && job.failed() > known;
    if (generation == job.generation() && (more || job.failed() == known)) {
      failed = new FailedItems(failed.items(), job.failed() - failed.items().size());
      return;
    }
    List<FailedItem> items = new ArrayList<>();
    List<NumberedDeadLetter> page;
    do {
      long from = items.isEmpty() ? 0 : items.getLast().index() + 1;
      page = session.read(ledger -> ledger.deadLetters(from, MAX_FAILED_ITEMS - items.size()));
      page.forEach(letter -> items.add(FailedItem.of(letter, names)));
    } while (!page.isEmpty() && items.size() < MAX_FAILED_ITEMS);
    generation = job.generation();
    failed = new FailedItems(List.copyOf(items), Math.max(0, job.failed() - items.size()));
  }
}
