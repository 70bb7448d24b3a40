package io.gleaner.coordinator.output;

import io.gleaner.coordinator.output.OutputPlace.Shown;
import io.gleaner.coordinator.store.ItemOffsets;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Prints the outputs of a log's outcomes, those of failed items too, in the order in which they
 * ended or in that of the input. In the order of the input an output waits until every item of a
 * lower index has ended and is printed; failed and silent items hold nobody up. A place gets only
 * the newest outcome of an item, and a newer one that comes later.
 */
final class PrintedResults implements AutoCloseable {
  /** In the place of an offset: shown by an earlier run, as it ended. */
  private static final long SHOWN = -2;

  private final ResultLog log;
  private final OutputPrinter printer;
  private final boolean keepOrder;
  private final ItemOffsets held = new ItemOffsets();
  private final ReentrantLock printing = new ReentrantLock();
  private Function<ItemResult, Bytes> text = ItemResult::output;
  private Shown shown;
  private long at;
  private boolean closed;

  /** Takes over the printer, but not the log; nothing before {@code from} is wanted here. */
  PrintedResults(ResultLog log, OutputPrinter printer, boolean keepOrder, long from) {
    this.log = log;
    this.printer = printer;
    this.keepOrder = keepOrder;
    Shown before = printer.shown();
    long next = Math.max(before.next(), log.firstUnprinted());
    this.shown = new Shown(Math.max(before.all(), from), next, before.seen());
    // For the order of the input all is read again, to see which items wait.
    this.at = keepOrder ? from : shown.all();
  }

  /** Sets what is printed for an outcome, instead of its output. */
  void printAs(Function<ItemResult, Bytes> other) {
    text = other;
  }

  /** Prints what is new; at the end also all that waits for others, in order, over the gaps. */
  void update(boolean over) {
    printing.lock();
    try {
      if (!closed) {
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
    long first = log.earlier().count();
    if (index >= first && shown.next() < first) {
      // Of the earlier lists no more will come.
      releaseBelow(first);
      shown = new Shown(shown.all(), first, shown.seen());
    }
    boolean covered = shown.covers(entry.offset(), index);
    shown = new Shown(shown.all(), shown.next(), Math.max(shown.seen(), entry.end()));
    if (log.isNewest(entry)) {
      if (index > shown.next()) {
        long unused = held.put(index, covered ? SHOWN : entry.offset());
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
    held.forEach(
        index -> {
          if (index < end) {
            release(index);
          }
        });
  }

  private void release(long index) {
    long offset = held.put(index, ItemOffsets.NONE);
    shown = new Shown(shown.all(), index + 1, shown.seen());
    if (offset != SHOWN) {
      print(log.at(offset));
    }
  }

  private void print(ItemResult outcome) {
    printer.print(outcome.item(), text.apply(outcome), shown);
  }

  @Override
  public void close() {
    // Where a reader stands still, the thread that prints to it cannot be waited for. The place
    // then finds out by itself what was written, as after a kill.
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
