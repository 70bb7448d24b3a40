package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.Wakeup;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ResultPage;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves a Job's results from the ledger to the result log on disk, and prints them from there.
 *
 * <p>The steps are, in this order: read a page of results, wait until Redis has made it durable,
 * move the items' output files into place, append to the log, sync the log, and discard the page
 * from the ledger. If the process is killed at any point, the next collector reads what is still in
 * the ledger, and skips the results that the log has.
 *
 * <p>Large outputs reach the disk before their results are committed: a {@link StreamReceiver} on
 * another thread writes those that workers send. The log takes over only the file that a result
 * names.
 *
 * <p>Printing has its own thread, so a reader that stalls blocks neither the workers nor the exit
 * of an interrupted run.
 */
public final class Collector {
  static final long PAGE_BYTES = 4L << 20;

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How many poll intervals an interrupted run waits for printing to finish before it gives up. */
  private static final int MAX_POLLS_AFTER_INTERRUPT = 40;

  private final JobSession session;
  private final Results results;
  private final Consumer<RuntimeException> failed;
  private final OutputFileMover files;
  private final StreamReceiver receiver;
  private final AttemptOutputs outputs;
  private final StopSignal stopCollecting = new StopSignal();
  private final StopSignal stopPrinting = new StopSignal();
  private final Wakeup resultsWaiting = new Wakeup();
  private final Wakeup resultsLogged = new Wakeup();
  private volatile boolean caughtUp;
  private volatile boolean over;
  private volatile @Nullable RuntimeException printFailure;
  private @Nullable Thread collecting;
  private @Nullable Thread receiving;
  private @Nullable Thread printing;

  public Collector(JobSession session, Results results, Consumer<RuntimeException> failed) {
    this.session = session;
    this.results = results;
    results.readLogsFrom(session.logFeed());
    this.failed = failed;
    this.files = new OutputFileMover(session, results.itemNames(), results.outputs());
    this.receiver = new StreamReceiver(session.calls(), results.attempts());
    this.outputs = new AttemptOutputs(session, results.attempts(), receiver, results.itemNames());
  }

  /**
   * Collects the results that are available now, on the calling thread. If another process is
   * collecting, reads what that process has written to the log.
   */
  public static void collectNow(JobSession session, Results results) {
    if (results.claim(session)) {
      Collector collector = new Collector(session, results, error -> {});
      collector.receiver.receiveBriefly();
      collector.catchUp();
      collector.files.settleReplacedFiles(collector::catchUp);
    } else {
      results.readLogsFrom(session.logFeed());
      results.refresh();
      if (results.beginFollowing()) {
        notePutBack(session, results);
      }
    }
  }

  /** Calls {@link #collectNow}, and prints the results. */
  public static void showNow(JobSession session, Results results) {
    collectNow(session, results);
    results.print(false);
  }

  /**
   * Collects and prints all results of a Job that has ended. Returns false if the reader closed the
   * output first.
   */
  public static boolean showAll(JobSession session, Results results) {
    try {
      showNow(session, results);
      if (results.claim(session)) {
        new Collector(session, results, error -> {}).tidy(session.summary().view());
      }
      results.print(true);
      return true;
    } catch (OutputClosedException e) {
      return false;
    }
  }

  /** Returns whether output files wait to be put into place, and no process leads the Job. */
  public static boolean hasAbandonedFiles(JobSession session) {
    boolean waits =
        session
            .read(LedgerReading::summary)
            .filter(job -> job.waitingResults() > 0 && job.leader().isEmpty())
            .isPresent();
    OptionalLong from = waits ? OptionalLong.of(0) : OptionalLong.empty();
    while (from.isPresent()) {
      ResultPage page = read(session, from.getAsLong());
      Optional<ItemResult> done = page.stream().filter(ItemResult::done).findFirst();
      if (done.isPresent()) {
        return done.get().file().isThere();
      }
      from = page.rest();
    }
    return false;
  }

  /** Starts collecting and printing in the background. */
  public void start(CollectorPace pace) {
    session.calls().subscribeToResults(resultsWaiting::signal);
    collecting = Background.run("collector", () -> collect(pace), failed);
    receiving = Background.run("receiver", () -> receiver.receiveUntil(stopCollecting), failed);
    if (results.prints()) {
      printing = Background.run("printer", this::print, failed);
    }
  }

  /** Collects whenever the ledger announces results, until it is stopped. */
  private void collect(CollectorPace pace) {
    catchUp();
    caughtUp = true;
    resultsLogged.signal();
    if (results.bytes() > 0 && !session.summary().ended()) {
      files.prepare();
    }
    long emptyRounds = 0;
    long sweepAt = System.nanoTime();
    while (!stopCollecting.requested()) {
      if (System.nanoTime() - sweepAt >= 0) {
        outputs.sweep(this::catchUp);
        sweepAt = System.nanoTime() + SWEEP_INTERVAL.toNanos();
      }
      long bytesBefore = results.bytes();
      if (collectOnce()) {
        emptyRounds = 0;
        stopCollecting.pause(pace.pauseAfter(results.bytes() - bytesBefore));
      } else {
        emptyRounds++;
      }
      resultsWaiting.await(pace.pollAfter(emptyRounds));
    }
  }

  /**
   * Collects all waiting results, and notes which of the logged failures have since been put back
   * for a retry.
   */
  private void catchUp() {
    // Bring up to date any output file that has fewer results than the log.
    results.sync();
    collectAllWaiting();
    if (results.hasFailures()) {
      notePutBack(session, results);
      // An item that has just ended again is not put back, so its old failure must be superseded.
      collectAllWaiting();
    }
  }

  private void collectAllWaiting() {
    while (collectOnce()) {
      // Repeat until no result is waiting.
    }
  }

  /** Marks the logged failures whose items have since been put back for a retry. */
  public static void notePutBack(JobSession session, Results results) {
    if (results.hasFailures() && !session.summary().ended()) {
      BitSet ended = session.endedItems();
      results.putBack(index -> !ended.get(Math.toIntExact(index)));
    }
  }

  /**
   * Collects the results that are waiting now, and returns false if there were none. A backlog is
   * pipelined in three stages: one page is read while another is appended and a third is synced and
   * discarded.
   *
   * <p>Each round begins with the ledger's first result, because a position means nothing after a
   * rollback.
   */
  private boolean collectOnce() {
    Round round = new Round(session.calls().breaks());
    ResultPage page = read(session, 0);
    Future<?> syncing = CompletableFuture.completedFuture(null);
    Runnable last;
    try {
      while (page.rest().isPresent()) {
        long rest = page.rest().getAsLong();
        Future<ResultPage> ahead = Background.begin("collector's read", () -> read(session, rest));
        Runnable syncAndDiscard = append(page, round);
        Background.result(syncing);
        syncing = Background.begin("collector's sync", Executors.callable(syncAndDiscard));
        page = Background.result(ahead);
      }
      last = append(page, round);
    } finally {
      Background.result(syncing);
    }
    last.run();
    return round.count > 0;
  }

  /**
   * Reads a page of results durably. A result may be logged only when no crash of Redis can undo
   * it.
   */
  static ResultPage read(JobSession session, long from) {
    return session.durably(() -> session.read(ledger -> ledger.results(from, PAGE_BYTES)));
  }

  /**
   * Appends a page to the log. Returns a task that syncs the log and then discards the page from
   * the ledger.
   */
  private Runnable append(ResultPage page, Round round) {
    // The page is durable, so a successor that takes over after this check finds it in the ledger.
    results.requireNotReplaced();
    long before = round.count;
    boolean hadResults = results.bytes() > 0;
    // From the first result with a file onwards, results are batched so that each folder is synced
    // only once.
    List<ItemResult> withFiles = new ArrayList<>();
    page.stream()
        .forEach(result -> {
          round.through = result.number() + 1;
          round.count++;
          round.hasOutput |= result.outputSize() > 0;
          if (needsCollector(result) || !withFiles.isEmpty()) {
            withFiles.add(result);
          } else if (results.lacks(result)) {
            results.add(result);
          }
        });
    files
        .place(withFiles.stream().filter(results::lacks).map(outputs::locate).toList())
        .forEach(results::add);
    long through = round.through;
    boolean hasOutput = round.hasOutput;
    long count = round.count - before;
    if (count == 0) {
      return () -> {};
    }
    return () -> {
      results.sync();
      // A successor that takes over after this check finds the page in the log.
      results.requireNotReplaced();
      resultsLogged.signal();
      if (results.place().printsBeforeDiscarding()) {
        // The state folder may end with this process, so standard output is the copy that lasts.
        results.print(false);
      }
      files.clean(withFiles);
      outputs.clean(withFiles);
      results.place().record(session, hadResults, count, hasOutput);
      // After a lost connection, these positions may be those of other results. A restart of Redis
      // also ends the lead, so the request is made anew if the connection breaks after this check.
      session.asLeader(token ->
          new LedgerRequest.Discard(token, session.calls().breaks() == round.breaks ? through : 0));
    };
  }

  /** Returns whether a result has files, which only the process that collects may move. */
  static boolean needsCollector(ItemResult result) {
    return result.file().isThere() || AttemptOutputs.areUsedBy(result);
  }

  /** Removes what attempts that were not committed have left. */
  private void tidy(JobView job) {
    outputs.sweep(this::catchUp);
    if (job.isOver()) {
      outputs.finish();
    }
  }

  private void print() {
    // Nothing announces the lines of running attempts.
    Duration timeout = results.printsLive() ? POLL_INTERVAL : ChronoUnit.FOREVER.getDuration();
    try {
      while (!stopPrinting.requested()) {
        if (caughtUp) {
          results.print(false);
        }
        resultsLogged.await(timeout);
      }
      results.print(over);
    } catch (RuntimeException e) {
      printFailure = e;
      throw e;
    }
  }

  public void stop() {
    stopCollecting.request();
    resultsWaiting.signal();
    Background.join(collecting, Duration.ZERO);
    Background.join(receiving, Duration.ZERO);
  }

  /**
   * Collects and prints the remaining results after {@link #stop}. Returns false if the reader
   * closed the output early, or had not read everything two seconds after {@code hurry} was
   * requested.
   */
  public boolean finish(StopSignal hurry) {
    catchUp();
    files.settleReplacedFiles(this::catchUp);
    JobView end = session.summary().view();
    over = end.phase().terminal();
    try {
      if (end.isOver()) {
        files.sweep(this::catchUp);
      }
      tidy(end);
    } finally {
      files.finish();
    }
    stopPrinting.request();
    resultsLogged.signal();
    int polls = 0;
    while (printing != null && printing.isAlive()) {
      Background.join(printing, POLL_INTERVAL);
      if (hurry.requested() && ++polls > MAX_POLLS_AFTER_INTERRUPT) {
        return false;
      }
    }
    RuntimeException failure = printFailure;
    if (failure != null && !(failure instanceof OutputClosedException)) {
      throw failure;
    }
    return failure == null;
  }

  /** What one call of {@link #collectOnce} has read. */
  private static final class Round {
    /** How often the ledger's connection had broken when the round began. */
    final long breaks;

    /** The position after the last result. */
    long through;

    long count;

    boolean hasOutput;

    Round(long breaks) {
      this.breaks = breaks;
    }
  }
}
