package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.coordinator.terminal.TerminalPrompt;
import io.gleaner.coordinator.watch.statistics.RateMeter;
import io.gleaner.item.TerminalText;
import io.gleaner.ledger.JobSnapshot;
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
 * Shows progress on standard error. A terminal gets one line that is redrawn in place. Anything
 * else gets plain lines, only after a change and less often as the run gets longer. It is
 * thread-safe and has no thread of its own.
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

  /** Prints lines below the cursor without wrapping, and moves the cursor back up. */
  private static final String BELOW = "\u001b[?7l\n%s\u001b[?7h\u001b[%sA\r";

  private final PrintStream err;
  private final boolean terminal;
  private final IntSupplier columns;
  private final LongSupplier nowMillis;
  private final RateMeter rate = new RateMeter();
  private String drawn = "";
  private String below = "";
  private @Nullable Object plain;

  /**
   * The newest JSON line if it has not been printed yet, or null. It is printed at the end, so that
   * a program gets the final figures.
   */
  private @Nullable String pendingJson;

  private boolean json;
  private boolean announcesEnd;
  private @Nullable ClientEvents events;
  private long beganAtMillis = -1;
  private long nextAtMillis;
  private boolean atLineStart = true;
  private boolean ended;

  /**
   * Creates a display that shows nothing yet.
   *
   * @param columns returns the terminal's width, and is asked before each redraw
   * @param nowMillis a monotonic clock
   */
  public Progress(PrintStream err, boolean terminal, IntSupplier columns, LongSupplier nowMillis) {
    this.err = err;
    this.terminal = terminal;
    this.columns = columns;
    this.nowMillis = nowMillis;
  }

  /**
   * Returns a display for programs, which prints one JSON line a second if anything has changed.
   */
  public Progress asJson() {
    Progress told = new Progress(err, false, columns, nowMillis);
    told.json = true;
    return told;
  }

  /**
   * Returns a JSON display that also announces its end. A client can then tell the notices of a
   * live run from the summary or the error that follows.
   *
   * @param events receives everything as typed events, or is null if the client wants plain lines
   */
  public Progress forClient(@Nullable ClientEvents events) {
    Progress display = asJson();
    display.announcesEnd = true;
    display.events = events;
    return display;
  }

  /**
   * Updates the display if it is due. Call this a few times a second, with the total once it is
   * known.
   */
  public synchronized void update(JobSnapshot job, OptionalLong total) {
    update(job, ListCounts.ofLedger(job, total));
  }

  /**
   * Updates the display with the counts of a whole list, of which the ledger may have only a part.
   */
  public synchronized void update(JobSnapshot job, ListCounts counts) {
    if (job.view().suspended()) {
      rate.restart();
    }
    OptionalLong total = counts.total();
    String state =
        ProgressLine.json(job, total, OptionalDouble.empty())
            + job.pausedMillis()
            + job.view().suspended()
            + (!json && job.view().draining())
            + (json ? 0 : job.retries());
    show(
        state,
        counts.done() + job.failed(),
        (perSecond, width) ->
            json
                ? ProgressLine.json(job, total, perSecond)
                : ProgressLine.format(job, counts, perSecond, width, terminal));
  }

  /**
   * Updates the display like the first overload, but shows how many items were {@code checked}
   * while a resumed run compares its input, or a new Job sorts it.
   */
  public synchronized void update(JobSnapshot job, OptionalLong total, OptionalLong checked) {
    if (json || checked.isEmpty()) {
      update(job, total);
    } else {
      show(
          checked,
          job.done() + job.failed(),
          (perSecond, width) ->
              job.mark() == 0
                  ? ProgressLine.sorting(checked.getAsLong(), width)
                  : ProgressLine.checking(checked.getAsLong(), job.mark(), width));
    }
  }

  /** Shows how many items are published, for a command that only fills a Job. */
  public synchronized void filling(long published) {
    show(
        published,
        published,
        (perSecond, width) ->
            json
                ? "{\"filled\":" + published + "}"
                : ProgressLine.filling(published, perSecond, width));
  }

  /** Returns whether the progress line is redrawn in place. */
  public boolean isOnTerminal() {
    return terminal;
  }

  /** Sets the lines that are shown below the progress line. */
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
      pendingJson = changed ? typed("progress", line.apply(perSecond, PLAIN_WIDTH)) : null;
    }
    if (ended || now < nextAtMillis || !(terminal || changed) || isPrompting()) {
      return;
    }
    if (terminal) {
      // The last column stays empty, because some terminals wrap when it is written.
      draw(line.apply(perSecond, columns.getAsInt() - 1));
    } else {
      err.println(json ? pendingJson : "gleaner: " + line.apply(perSecond, PLAIN_WIDTH));
      plain = state;
      pendingJson = null;
    }
    nextAtMillis =
        now + (terminal ? REDRAW_MILLIS : json ? JSON_MILLIS : plainPause(now - beganAtMillis));
  }

  /**
   * Returns the pause between plain lines: a tenth of the time so far, within limits. This keeps
   * the log of a long run short.
   */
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

  /**
   * Moves to a new line if the last output lacked a newline, so that the progress line does not
   * overwrite it.
   */
  private void startLine() {
    if (!atLineStart) {
      err.print('\n');
      atLineStart = true;
    }
  }

  /** Erases the progress line while results are printed to the same terminal. */
  @Override
  public synchronized void makeRoomFor(Output output) throws IOException {
    erase();
    atLineStart = output.write() || !terminal;
    restore();
  }

  /**
   * Returns the screen for results that go into a pipe, whose reader may print them on this
   * terminal a moment later.
   */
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

  private boolean isPrompting() {
    return terminal && TerminalPrompt.isOpen();
  }

  private void restore() {
    if (isPrompting()) {
      drawn = "";
    }
    if (!drawn.isEmpty()) {
      startLine();
      err.print(below + drawn);
      err.flush();
    }
  }

  /** Prints a message for the user above the progress line, prefixed with the program's name. */
  public void tell(String sentence) {
    println(events == null ? "gleaner: " + sentence : sentence);
  }

  private String typed(String type, String object) {
    return events == null ? object : ClientEvents.line(type, object);
  }

  /** Prints text above the progress line, without any control characters that it has. */
  public synchronized void println(String text) {
    if (events != null) {
      events.message(text);
      return;
    }
    erase();
    startLine();
    err.println(TerminalText.clean(text));
    restore();
  }

  /** Removes the progress line permanently. Call this before printing the summary. */
  public synchronized void end() {
    ended = true;
    if (pendingJson != null) {
      err.println(pendingJson);
      pendingJson = null;
    }
    if (announcesEnd) {
      err.println(typed("ended", "{\"ended\":true}"));
    }
    erase();
    drawn = "";
    startLine();
  }
}
