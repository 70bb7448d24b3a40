package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.results.output.OutputPlace.Shown;
import io.gleaner.coordinator.store.ItemOffsets;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.item.Bytes;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.ledger.ItemResult;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Prints the outputs in a log, including those of failed items, in the order of completion or of
 * the input. In input order, an output waits until all items with a lower index have ended.
 * Superseded failures are not printed.
 */
public final class PrintedResults implements Destination {

  /**
   * How outputs are printed.
   *
   * @param decoration gives what is printed along with each output
   * @param live shows the lines of running attempts before their results, or is null
   */
  public record Style(
      boolean keepOrder,
      Content content,
      Function<ItemResult, Decoration> decoration,
      LiveLines.@Nullable Display live) {

    /** Returns the style of finished outputs, with nothing added. */
    public static Style plain(boolean keepOrder) {
      return new Style(keepOrder, Content.RESULT, outcome -> Decoration.NONE, null);
    }
  }

  /** Stands in for the offset of a result that an earlier run has already printed out of order. */
  private static final long SHOWN = -2;

  private final ResultLog log;
  private final OutputPrinter printer;
  private final boolean keepOrder;
  private final ItemOffsets held = new ItemOffsets();
  private final HeldResults cache;
  private final ReentrantLock printing = new ReentrantLock();
  private final Content content;
  private final Function<ItemResult, Decoration> decoration;
  private final @Nullable LiveLines live;
  private Shown shown;
  private long at;
  private boolean closed;

  /**
   * Creates the destination. Closing it closes the printer.
   *
   * @param whole whether outputs that runs of earlier lists have printed are printed again
   */
  public PrintedResults(Results results, OutputPrinter printer, Style style, boolean whole) {
    this.log = results.log();
    this.content = style.content;
    this.decoration = style.decoration;
    this.live =
        style.live == null
            ? null
            : new LiveLines(
                new LogFolder(results.attempts()),
                results::feedAfter,
                style.live,
                InstantSource.system());
    this.cache = new HeldResults(log);
    this.printer = printer;
    this.keepOrder = style.keepOrder;
    long from = whole ? log.earlier().listedFrom() : log.earlier().shown();
    Shown before = printer.shown();
    long next = Math.max(before.next(), log.firstUnprinted());
    // A log that was cut short gets new results at offsets that were shown before.
    long end = log.isClaimed() ? log.end() : Long.MAX_VALUE;
    this.shown =
        new Shown(Math.min(end, Math.max(before.all(), from)), next, Math.min(end, before.seen()));
    // In input order, the log is read again from the start to find the results that are waiting.
    this.at = keepOrder ? Math.min(end, from) : shown.all();
  }

  @Override
  public Content content() {
    return content;
  }

  boolean printsLive() {
    return live != null;
  }

  /**
   * Prints new results. If the Job is {@code over}, it also prints those that wait for items which
   * never ended.
   */
  void print(boolean over) {
    printing.lock();
    try {
      if (!closed) {
        if (live != null) {
          live.update(index -> !keepOrder || log.numbering().toLog(index) == shown.next());
        }
        at = log.read(at, keepOrder ? this::inOrder : this::asItEnded);
        if (over) {
          releaseBelow(Long.MAX_VALUE);
        }
        printer.flush();
      }
    } finally {
      printing.unlock();
    }
  }

  private void asItEnded(ResultLog.Entry entry) {
    boolean covered = shown.covers(entry.offset(), entry.outcome().index());
    shown = new Shown(entry.end(), shown.next(), shown.seen());
    if (covered || !log.isNewest(entry)) {
      printer.pass(shown);
    } else {
      print(entry.outcome());
    }
  }

  private void inOrder(ResultLog.Entry entry) {
    long index = entry.outcome().index();
    long first = log.numbering().toLog(0);
    if (index >= first && shown.next() < first) {
      // No more results of earlier lists will follow.
      releaseBelow(first);
      shown = new Shown(shown.all(), first, shown.seen());
    }
    boolean covered = shown.covers(entry.offset(), index);
    shown = new Shown(shown.all(), shown.next(), Math.max(shown.seen(), entry.end()));
    if (log.isNewest(entry)) {
      if (index > shown.next()) {
        held.put(index, covered ? SHOWN : entry.offset());
        cache.offer(entry);
      } else {
        shown = new Shown(shown.all(), Math.max(shown.next(), index + 1), shown.seen());
        if (!covered) {
          print(entry.outcome());
        }
        while (held.get(shown.next()) != ItemOffsets.NONE) {
          release(shown.next());
        }
      }
    }
    printer.pass(shown);
  }

  private void releaseBelow(long end) {
    held.forEach(index -> {
      if (index < end) {
        release(index);
      }
    });
  }

  private void release(long index) {
    long offset = held.put(index, ItemOffsets.NONE);
    shown = new Shown(shown.all(), index + 1, shown.seen());
    if (offset != SHOWN) {
      print(cache.take(index, offset));
    }
  }

  private void print(ItemResult outcome) {
    if (printer.hadBeforeRewriting(outcome.index())) {
      printer.pass(shown);
      return;
    }
    long skip = live == null ? 0 : live.finish(log.numbering().toLedger(outcome.index()), outcome);
    if (outcome.large().isThere() && skip < outcome.outputSize()) {
      printer.printLarge(outcome, skip, decoration.apply(outcome), shown);
    } else {
      printer.print(outcome.item(), decoration.apply(outcome).apply(rest(outcome, skip)), shown);
    }
  }

  private static Bytes rest(ItemResult outcome, long skip) {
    byte[] output = outcome.output().array();
    return skip == 0
        ? outcome.output()
        : Bytes.wrap(
            Arrays.copyOfRange(output, (int) Math.min(skip, output.length), output.length));
  }

  @Override
  public void close() {
    // The printing thread may be blocked by a stalled reader, so it is not waited for. The next run
    // then finds out what was written, as it does after a kill.
    if (printing.tryLock()) {
      try {
        closed = true;
        printer.close();
      } finally {
        printing.unlock();
      }
    }
  }
}
