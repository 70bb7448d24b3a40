package io.gleaner.coordinator.watch.page;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.standstill.Diagnosis;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.watch.itemlog.ItemLog;
import io.gleaner.coordinator.watch.itemlog.LastLines;
import io.gleaner.coordinator.watch.itemlog.LogSource;
import io.gleaner.coordinator.watch.statistics.FailedItems;
import io.gleaner.coordinator.watch.statistics.JobHistory;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.ledger.SubmittedInput;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

  /** How long one snapshot may spend on reading failed items. The next one goes on from there. */
  private static final Duration COUNTING_TIME = Duration.ofMillis(400);

  private final JobSession session;
  private final Supplier<OptionalLong> total;
  private final Supplier<JobHistory> history;
  private final JobFiles files;
  private final StandstillWatch standstills;
  private final EarlierResults earlier;
  private final ItemNames names;
  private final LastLines lastLines;
  private final JobSpeed speed = new JobSpeed();
  private final FailureIndex failures;

  private volatile @Nullable String parameters;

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
    this.failures = new FailureIndex(session, names);
  }

  /**
   * Returns a snapshot of the Job, waiting for the ledger if necessary. Throws a permanent error if
   * the Job no longer exists.
   */
  public JobOverview look() {
    return look(new StopSignal(COUNTING_TIME));
  }

  /** Works like {@link #look()}, but counts all failed items, however long that takes. */
  public JobOverview lookAtAll() {
    return look(new StopSignal());
  }

  /** Returns the failed items that the snapshots have counted. */
  public FailureIndex failures() {
    return failures;
  }

  private JobOverview look(StopSignal countedEnough) {
    JobSnapshot job = session.summary();
    standstills.observe(job);
    List<LeasedItem> leasedItems =
        job.leased() == 0
            ? List.of()
            : session.read(ledger -> ledger.leasedItems(MAX_LEASED_ITEMS));
    FailedItems failed = failures.update(job, countedEnough);
    long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    Optional<StandstillReport> standstill =
        job.view().isOver() ? Diagnosis.ofEnd(job) : standstills.current();
    OptionalDouble recentRate = speed.update(now, job, standstill);
    return JobOverview.of(job, total.get(), leasedItems, failed, recentRate, history.get())
        .withWorkers(workers -> lastLines.addTo(workers, session.logFeed()))
        .withStandstill(standstill.map(StandstillReport::message).orElse(""));
  }

  /** Returns the parameters of a submitted Job as indented JSON, or an empty text. Thread-safe. */
  public String parameters(JobSnapshot job) {
    String known = parameters;
    if (known == null) {
      known =
          session
              .read(ledger -> SubmittedInput.parametersOf(job, ledger))
              .map(OverviewReader::indented)
              .orElse("");
      parameters = known;
    }
    return known;
  }

  private static String indented(Bytes json) {
    JsonFactory factory = new JsonFactory();
    StringWriter text = new StringWriter();
    try (JsonParser in = factory.createParser(json.array());
        JsonGenerator out = factory.createGenerator(text).useDefaultPrettyPrinter()) {
      while (in.nextToken() != null) {
        out.copyCurrentEventExact(in);
      }
    } catch (IOException e) {
      return json.text();
    }
    return text.toString();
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
}
