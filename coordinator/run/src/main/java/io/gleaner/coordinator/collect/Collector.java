package io.gleaner.coordinator.collect;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ResultPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a Job's results out of the ledger to where they are kept, and has them printed from there:
 * read, barrier, put their files in place, keep, sync, discard, in this order. Killed at any point,
 * the next collector goes on behind what is kept. Printing has a thread of its own: a reader who
 * stands still holds up neither the workers nor the end of a run that is interrupted.
 */
public final class Collector {
  private static final long PAGE_BYTES = 4L << 20;
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);
  private static final long LONGEST_PAUSE_MILLIS = 1_000;
  private static final Duration LOOK = Duration.ofMillis(50);

  /** How often an interrupted run looks whether the rest is printed, before it leaves it. */
  private static final int MOST_LOOKS = 40;

  private final JobSession session;
  private final Results results;
  private final Consumer<RuntimeException> failed;
  private final OutputFileMover files;
  private final StopSignal collected = new StopSignal();
  private final StopSignal kept = new StopSignal();
  private volatile boolean caughtUp;
  private volatile boolean over;
  private volatile @Nullable RuntimeException unprinted;
  private @Nullable Thread collecting;
  private @Nullable Thread printing;
  private long discarded;
  private long breaksAtDiscard;

  public Collector(JobSession session, Results results, Consumer<RuntimeException> failed) {
    this.session = session;
    this.results = results;
    this.failed = failed;
    this.files = new OutputFileMover(session);
  }

  /** Takes what waits, or sees what another process has taken, and prints it; here and now. */
  public static void showNow(JobSession session, Results results) {
    if (results.claim()) {
      new Collector(session, results, error -> {}).catchUp();
    } else {
      results.refresh();
    }
    results.print(false);
  }

  /** The same for a Job that has ended: prints all results; false if the reader left before. */
  public static boolean showAll(JobSession session, Results results) {
    try {
      showNow(session, results);
      results.print(true);
      return true;
    } catch (OutputClosedException e) {
      return false;
    }
  }

  public void start() {
    collecting = Background.run("collector", this::collect, failed);
    if (results.prints()) {
      printing = Background.run("printer", this::print, failed);
    }
  }

  /** Collects until it is stopped, looking less often where nothing comes. */
  private void collect() {
    catchUp();
    caughtUp = true;
    Duration pause = SHORTEST_PAUSE;
    while (!collected.requested()) {
      if (collectOnce()) {
        pause = SHORTEST_PAUSE;
      } else {
        collected.pause(pause);
        pause = Duration.ofMillis(Math.min(pause.toMillis() * 3 / 2, LONGEST_PAUSE_MILLIS));
      }
    }
  }

  /** Takes all that waits now, and sees which of the failures that are kept were put back. */
  private void catchUp() {
    // What is kept already, for a file that has less.
    results.sync();
    while (collectOnce()) {
      // There may be more.
    }
    if (results.hasFailures() && !session.summary().ended()) {
      BitSet ended = session.read(LedgerReading::settled);
      session
          .read(LedgerReading::indexesToRepublish)
          .forEach(index -> ended.clear(Math.toIntExact(index)));
      results.putBack(index -> !ended.get(Math.toIntExact(index)));
    }
  }

  /**
   * Takes what waits now; false if there was nothing. Of a backlog three pages are under way: one
   * is read, one is kept, one is synced and discarded.
   */
  private boolean collectOnce() {
    long before = discarded;
    ResultPage page = read(before);
    Future<?> settling = CompletableFuture.completedFuture(null);
    Runnable last;
    try {
      while (page.rest().isPresent()) {
        long rest = page.rest().getAsLong();
        Future<ResultPage> ahead = Background.begin("collector's read", () -> read(rest));
        Runnable settle = keep(page);
        Background.result(settling);
        settling = Background.begin("collector's sync", Executors.callable(settle));
        page = Background.result(ahead);
      }
      last = keep(page);
    } finally {
      Background.result(settling);
    }
    last.run();
    return discarded > before;
  }

  /** A result may be kept only when no crash of Redis can take it back. */
  private ResultPage read(long from) {
    return session.durably(() -> session.read(ledger -> ledger.results(from, PAGE_BYTES)));
  }

  /** Adds a page to the results; what it returns makes that durable, and has the ledger forget. */
  private Runnable keep(ResultPage page) {
    // The first of them may be kept already, by a collector that was killed before it could
    // discard.
    long fresh = results.next();
    // From the first file on they wait for each other: one sync of a folder does for all.
    List<ItemResult> withFiles = new ArrayList<>();
    page.stream()
        .forEach(
            result -> {
              if (result.file().isThere() || !withFiles.isEmpty()) {
                withFiles.add(result);
              } else if (result.number() >= fresh) {
                results.add(result);
              }
            });
    files
        .place(withFiles.stream().filter(result -> result.number() >= fresh).toList())
        .forEach(results::add);
    long through = results.next();
    return () -> {
      if (through > fresh) {
        results.sync();
      }
      files.clean(withFiles);
      discard(through);
    };
  }

  private void discard(long through) {
    long breaks = session.calls().breaks();
    // A restart of Redis can bring discarded results back: they would fill up the room for others.
    if (through > discarded || (through > 0 && breaks != breaksAtDiscard)) {
      session.asLeader(token -> new LedgerRequest.Discard(token, through));
      discarded = through;
      breaksAtDiscard = breaks;
    }
  }

  private void print() {
    try {
      while (kept.pause(LOOK)) {
        if (caughtUp) {
          results.print(false);
        }
      }
      results.print(over);
    } catch (RuntimeException e) {
      unprinted = e;
      throw e;
    }
  }

  public void stop() {
    collected.request();
    Background.join(collecting, Duration.ZERO);
  }

  /**
   * Prints what waits, once stopped. False if the reader has left before the end, or did not take
   * the rest within two seconds of {@code hurry}.
   */
  public boolean finish(StopSignal hurry) {
    catchUp();
    JobView end = session.summary().view();
    over = end.phase().terminal();
    files.finish(end.isOver());
    kept.request();
    int looks = 0;
    while (printing != null && printing.isAlive()) {
      Background.join(printing, LOOK);
      if (hurry.requested() && ++looks > MOST_LOOKS) {
        return false;
      }
    }
    RuntimeException failure = unprinted;
    if (failure != null && !(failure instanceof OutputClosedException)) {
      throw failure;
    }
    return failure == null;
  }
}
