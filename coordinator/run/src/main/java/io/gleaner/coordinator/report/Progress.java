package io.gleaner.coordinator.report;

import io.gleaner.coordinator.output.OutputPrinter.Screen;
import io.gleaner.coordinator.picture.RateMeter;
import io.gleaner.item.TerminalText;
import io.gleaner.ledger.JobSummary;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows progress on standard error: on a terminal as one line rewritten in place, elsewhere as
 * plain lines, the seldomer the longer it takes, and only when something changed. Draws when it is
 * told of something, has no thread of its own, and is safe for several.
 */
public final class Progress implements Screen {
  private static final long REDRAW_MILLIS = 100;
  private static final long JSON_MILLIS = 1_000;
  private static final long FIRST_PLAIN_MILLIS = 2_000;
  private static final long PLAIN_MILLIS = 5_000;
  private static final long LONGEST_PLAIN_MILLIS = 60_000;
  private static final int PLAIN_WIDTH = 200;
  private static final String ERASE = "\r\u001b[K";

  private static final String ERASE_BELOW = "\u001b[J";

  /** Lines that are not wrapped, and back up: what others write is never erased with them. */
  private static final String BELOW = "\u001b[?7l\n%s\u001b[?7h\u001b[%sA\r";

  private final PrintStream err;
  private final boolean terminal;
  private final IntSupplier columns;
  private final LongSupplier nowMillis;
  private final RateMeter rate = new RateMeter();
  private String drawn = "";
  private String below = "";
  private @Nullable Object plain;

  /** What a program has not been told yet, for it wants the last figures too; null if it has. */
  private @Nullable String untold;

  private boolean json;
  private long beganAtMillis = -1;
  private long nextAtMillis;
  private boolean atLineStart = true;
  private boolean ended;

  /**
   * Shows nothing yet. {@code columns} is the width of {@code err} where that is a terminal, asked
   * before each drawing; the clock never goes back.
   */
  public Progress(PrintStream err, boolean terminal, IntSupplier columns, LongSupplier nowMillis) {
    this.err = err;
    this.terminal = terminal;
    this.columns = columns;
    this.nowMillis = nowMillis;
  }

  /** The same for a program: an object a second on a line of its own, if something has changed. */
  public Progress asJson() {
    Progress told = new Progress(err, false, columns, nowMillis);
    told.json = true;
    return told;
  }

  /**
   * Takes in how far the Job is, and the total once it is known; shows it if it is time to. To be
   * called a few times a second.
   */
  public synchronized void update(JobSummary job, OptionalLong total) {
    String state =
        ProgressLine.json(job, total, OptionalDouble.empty())
            + job.pausedMillis()
            + job.view().suspended()
            + (json ? 0 : job.retries());
    show(
        state,
        job.done() + job.failed(),
        (perSecond, width) ->
            json
                ? ProgressLine.json(job, total, perSecond)
                : ProgressLine.format(job, total, perSecond, width, terminal));
  }

  /** The same, but while a resumed run has {@code checked} so many items of its input, that. */
  public synchronized void update(JobSummary job, OptionalLong total, OptionalLong checked) {
    if (json || checked.isEmpty()) {
      update(job, total);
    } else {
      show(
          checked,
          job.done() + job.failed(),
          (perSecond, width) -> ProgressLine.checking(checked.getAsLong(), job.mark(), width));
    }
  }

  /** The same while a Job is only filled: how many items are published. */
  public synchronized void filling(long published) {
    show(
        published,
        published,
        (perSecond, width) ->
            json
                ? "{\"filled\":" + published + "}"
                : ProgressLine.filling(published, perSecond, width));
  }

  /** Whether its line is rewritten in place. */
  public boolean isOnTerminal() {
    return terminal;
  }

  /** Has these lines stand below it from now on. */
  public synchronized void details(List<String> lines) {
    String next = lines.isEmpty() ? "" : BELOW.formatted(String.join("\n", lines), lines.size());
    if (!next.equals(below)) {
      erase();
      below = next;
      restore();
    }
  }

  private void show(Object state, long count, BiFunction<OptionalDouble, Integer, String> line) {
    long now = nowMillis.getAsLong();
    OptionalDouble perSecond = rate.update(now, count);
    if (beganAtMillis < 0) {
      beganAtMillis = now;
      nextAtMillis = terminal || json ? now : now + FIRST_PLAIN_MILLIS;
    }
    boolean changed = !state.equals(plain);
    if (json) {
      untold = changed ? line.apply(perSecond, PLAIN_WIDTH) : null;
    }
    if (ended || now < nextAtMillis || !(terminal || changed)) {
      return;
    }
    if (terminal) {
      // The last column stays free: some terminals go to the next line when it is written.
      draw(line.apply(perSecond, columns.getAsInt() - 1));
    } else {
      err.println(json ? untold : "gleaner: " + line.apply(perSecond, PLAIN_WIDTH));
      plain = state;
      untold = null;
    }
    nextAtMillis =
        now + (terminal ? REDRAW_MILLIS : json ? JSON_MILLIS : plainPause(now - beganAtMillis));
  }

  /** A run of hours leaves a log that can be read: a tenth of the time so far, within limits. */
  private static long plainPause(long soFarMillis) {
    return Math.max(PLAIN_MILLIS, Math.min(soFarMillis / 10, LONGEST_PLAIN_MILLIS));
  }

  private void draw(String line) {
    if (!line.equals(drawn)) {
      startLine();
      err.print(eraser());
      drawn = line;
      restore();
    }
  }

  /** A result without a last newline stays readable: the progress line goes below it. */
  private void startLine() {
    if (!atLineStart) {
      err.print('\n');
      atLineStart = true;
    }
  }

  /** Prints results on the same terminal; if the results go elsewhere, nothing need make room. */
  @Override
  public synchronized void makeRoomFor(Output output) throws IOException {
    erase();
    atLineStart = output.write() || !terminal;
    restore();
  }

  /** For results that go into a pipe, which come out a moment later, perhaps on this terminal. */
  public Screen pipe() {
    return output -> {
      synchronized (this) {
        erase();
        drawn = "";
        nextAtMillis = Math.max(nextAtMillis, nowMillis.getAsLong() + REDRAW_MILLIS);
      }
      output.write();
    };
  }

  private String eraser() {
    return below.isEmpty() ? ERASE : ERASE + ERASE_BELOW;
  }

  private void erase() {
    if (!drawn.isEmpty()) {
      err.print(eraser());
      err.flush();
    }
  }

  private void restore() {
    if (!drawn.isEmpty()) {
      startLine();
      err.print(below + drawn);
      err.flush();
    }
  }

  /** Prints a sentence for the person, above the progress line; of one line or more. */
  public void tell(String sentence) {
    println("gleaner: " + sentence);
  }

  /** Prints text above the progress line, without any control characters that it has. */
  public synchronized void println(String text) {
    erase();
    startLine();
    err.println(TerminalText.clean(text));
    restore();
  }

  /** Takes the progress line away for good, before the summary. */
  public synchronized void end() {
    ended = true;
    if (untold != null) {
      err.println(untold);
      untold = null;
    }
    erase();
    drawn = "";
    startLine();
  }
}
