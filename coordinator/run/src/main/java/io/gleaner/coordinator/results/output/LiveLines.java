package io.gleaner.coordinator.results.output;

import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.TerminalText;
import io.gleaner.item.WorkItem;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.itemlog.LogLines;
import io.gleaner.itemlog.LogListener;
import io.gleaner.itemlog.LogReader;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogRecord.Status;
import io.gleaner.itemlog.LogStream;
import io.gleaner.itemlog.LoggedAttempt;
import io.gleaner.ledger.ItemResult;
import java.io.ByteArrayOutputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prints the lines of running attempts from their logs, for {@code --line-buffer}. Not thread-safe.
 *
 * <p>A log may have gaps, but a result has none. So an attempt is followed only up to its first
 * gap, and whatever was not printed here is printed from the item's result.
 */
public final class LiveLines {
  /** An attempt is not followed further once this much of its output waits to be printed. */
  private static final int MAX_WAITING_BYTES = 2 << 20;

  /** How often a terminal is shown the state of a progress bar. */
  static final long PROGRESS_INTERVAL_MILLIS = 1_000;

  private final LogFeed feed;
  private final Display display;
  private final InstantSource clock;
  private final long createdAt;
  private final LogReader reader;

  /** The attempts that may yet become their item's result, by the item's index. */
  private final Map<Long, List<Attempt>> candidates = new HashMap<>();

  private final Set<Attempt> running = new LinkedHashSet<>();

  /** The items whose result has been printed. */
  private final BitSet finished = new BitSet();

  private LongPredicate mayPrint = index -> false;
  private boolean firstUpdate = true;

  /**
   * Where and how lines are shown.
   *
   * @param out prints to standard output, without tags and without keeping a record
   * @param tag returns an item's tag, or is null for no tags
   * @param terminal whether progress bars become whole lines, instead of being passed on unchanged
   * @param notices receives lines for standard error
   * @param relaysErrors says whether a worker's standard error reaches the user by itself
   */
  public record Display(
      OutputPrinter out,
      @Nullable Function<WorkItem, Bytes> tag,
      boolean terminal,
      Notices notices,
      Predicate<String> relaysErrors,
      ItemNames names) {}

  /** Creates a printer of the attempts that print something from now on. */
  LiveLines(LogFolder folder, LogFeed feed, Display display, InstantSource clock) {
    this.feed = feed;
    this.display = display;
    this.clock = clock;
    this.createdAt = clock.millis();
    this.reader = new LogReader(folder, this::follow);
  }

  /** Prints the new lines of the items that {@code mayPrint} accepts, and holds back the others. */
  void update(LongPredicate mayPrint) {
    this.mayPrint = mayPrint;
    reader.poll(feed);
    firstUpdate = false;
    running.forEach(Attempt::print);
    display.out().flush();
  }

  /**
   * Stops following an item whose result is about to be printed, and returns how many bytes of its
   * output have been printed already.
   *
   * @param index the item's index in the ledger, which may differ from that in the result
   */
  long finish(long index, ItemResult result) {
    if (index < 0) {
      return 0;
    }
    finished.set(Math.toIntExact(index));
    List<Attempt> attempts = candidates.remove(index);
    if (attempts == null) {
      return 0;
    }
    attempts.forEach(Attempt::stopFollowing);
    display.out().flush();
    return attempts.stream()
        .filter(it -> it.id.number() == result.attempt() && it.id.worker().equals(result.worker()))
        .filter(it -> !(it.failed && result.done()))
        .max(Comparator.comparingLong(it -> it.id.token()))
        .map(it -> Math.min(it.printed, result.outputSize()))
        .orElse(0L);
  }

  private LogListener follow(LoggedAttempt id) {
    Attempt attempt = new Attempt(id);
    if (attempt.followed) {
      running.add(attempt);
      List<Attempt> ofItem = candidates.computeIfAbsent(id.index(), index -> new ArrayList<>(1));
      ofItem.removeIf(other -> other.failed && other.id.token() < id.token());
      ofItem.add(attempt);
    }
    return attempt;
  }

  private final class Attempt implements LogListener {
    private final LoggedAttempt id;
    private final Bytes prefix;
    private final LogLines lines = new LogLines(this::printLine);
    private final LogLines errors = new LogLines(this::printError);
    private ByteArrayOutputStream waiting = new ByteArrayOutputStream(0);
    private long printed;
    private boolean followed;
    private boolean failed;

    /**
     * False for an attempt from before this run until it prints again, which a lost one never does.
     */
    private boolean current;

    private Bytes shownProgress = Bytes.EMPTY;
    private long progressAt = clock.millis();

    Attempt(LoggedAttempt id) {
      this.id = id;
      Function<WorkItem, Bytes> tag = display.tag();
      followed = !finished.get((int) id.index()) && (tag == null || id.hasWholeItem());
      prefix =
          tag == null || !followed
              ? Bytes.EMPTY
              : Bytes.latin1(tag.apply(id.workItem()).latin1() + "\t");
    }

    @Override
    public void output(LogStream stream, Bytes bytes) {
      current |= !firstUpdate || id.startedAt() >= createdAt;
      if (stream == LogStream.STDERR) {
        if (current && !display.relaysErrors().test(id.worker())) {
          errors.accept(bytes);
        }
      } else if (followed) {
        waiting.writeBytes(bytes.array());
        print();
        if (waiting.size() > MAX_WAITING_BYTES) {
          stopFollowing();
        }
      }
    }

    @Override
    public void skipped(LogStream stream, long count) {
      if (stream == LogStream.STDERR) {
        errors.finish();
      } else if (followed) {
        stopFollowing();
        if (current && mayPrint.test(id.index())) {
          display
              .notices()
              .say(
                  display.names().describe(id.index(), id.item())
                      + " prints too much to follow. The rest of its output is printed when it ends.");
        }
      }
    }

    @Override
    public void ended(Ending ending) {
      errors.finish();
      failed = ending.status() != Status.SUCCEEDED;
      if (failed && isVisible() && waiting.size() > 0) {
        // No result may follow that would complete this line.
        write(take(waiting.size()));
        write(Bytes.utf8("\n"), Bytes.EMPTY);
      }
      stopFollowing();
      if (printed == 0 || ending.status() == Status.INTERRUPTED) {
        forget();
      }
    }

    /** Prints the whole lines that are waiting, if it is this attempt's turn. */
    void print() {
      if (!isVisible()) {
        return;
      }
      if (!display.terminal()) {
        write(take(endOfLastLine(waiting.toByteArray())));
        return;
      }
      lines.accept(take(waiting.size()));
      if (lines.isProgressBar()
          && clock.millis() - progressAt >= PROGRESS_INTERVAL_MILLIS
          && !lines.unfinished().equals(shownProgress)) {
        progressAt = clock.millis();
        shownProgress = lines.unfinished();
        write(Bytes.latin1(shownProgress.latin1() + "\n"));
      }
    }

    void stopFollowing() {
      followed = false;
      waiting = new ByteArrayOutputStream(0);
      lines.finish();
      running.remove(this);
    }

    private void forget() {
      candidates.computeIfPresent(
          id.index(), (index, all) -> all.remove(this) && all.isEmpty() ? null : all);
    }

    private boolean isVisible() {
      return followed && current && mayPrint.test(id.index());
    }

    /** Removes the first bytes that are waiting, and counts them as printed. */
    private Bytes take(int count) {
      if (count == 0) {
        return Bytes.EMPTY;
      }
      byte[] all = waiting.toByteArray();
      waiting = new ByteArrayOutputStream(all.length - count);
      waiting.write(all, count, all.length - count);
      printed += count;
      return Bytes.wrap(Arrays.copyOf(all, count));
    }

    private void printLine(Bytes line) {
      if (line.size() == 0 || !line.equals(shownProgress)) {
        write(Bytes.latin1(line.latin1() + "\n"));
      }
      shownProgress = Bytes.EMPTY;
    }

    private void printError(Bytes line) {
      display
          .notices()
          .say(
              "["
                  + display.names().describe(id.index(), id.item())
                  + "] "
                  + TerminalText.clean(line.text()));
    }

    private void write(Bytes text) {
      write(text, prefix);
    }

    private void write(Bytes text, Bytes before) {
      byte[] bytes = text.array();
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      int start = 0;
      for (int end = 1; end <= bytes.length; end++) {
        if (end == bytes.length || endsLine(bytes, end)) {
          all.writeBytes(before.array());
          all.write(bytes, start, end - start);
          start = end;
        }
      }
      display.out().print(id.item(), Bytes.wrap(all.toByteArray()), OutputPlace.Shown.NOTHING);
    }
  }

  private static int endOfLastLine(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && !endsLine(bytes, end)) {
      end--;
    }
    return end;
  }

  /** Returns true after a newline, and after a carriage return that no newline follows. */
  private static boolean endsLine(byte[] bytes, int offset) {
    byte last = bytes[offset - 1];
    return last == '\n' || (last == '\r' && offset < bytes.length && bytes[offset] != '\n');
  }
}
