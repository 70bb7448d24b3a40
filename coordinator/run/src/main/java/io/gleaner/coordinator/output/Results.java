package io.gleaner.coordinator.output;

import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What was collected of a Job on this machine, and the places that show it. One thread collects,
 * another may print: a reader who is slow does not hold up the collecting.
 */
public final class Results implements AutoCloseable {
  private final ResultLog log;

  /** Where the ledger's first index and number are in the log. */
  private final long first;

  private final List<Copy> copies = new ArrayList<>();
  private @Nullable PrintedResults printed;
  private @Nullable ResultTable table;
  private boolean current;
  private Consumer<ItemResult> listener = outcome -> {};
  private long recalled;

  /** What a log has, and what will be added to it: any place can be shown all of them. */
  public Results(ResultLog log) {
    this.log = log;
    this.first = log.earlier().count();
    this.recalled = log.earlier().bytes();
  }

  /** Has another log get what it has not. */
  public void copyTo(Path file) {
    ResultLog copy = log.copy(file);
    // What is there already need not be read.
    copies.add(new Copy(copy, copy.next() < first ? 0 : log.earlier().bytes()));
  }

  /**
   * Has a log in GNU parallel's columns, with items' command lines, get what it has not; a
   * configuration error, if the file holds anything else.
   */
  public void listIn(Path file, Function<ItemResult, Bytes> command, boolean parallelExitValues) {
    JobLog list = new JobLog(file, command, parallelExitValues);
    Copy copy = new Copy(list, 0);
    copies.add(copy);
    if (log.beganWithoutLog()) {
      list.keepAll();
      copy.update();
    } else {
      list.goOn(copy::update);
    }
  }

  /** Appends to a job log that earlier Jobs began; this Job has the items that they left. */
  public void continueList(
      Path file,
      Function<ItemResult, Bytes> command,
      boolean parallelExitValues,
      SkippedItems skipped) {
    ContinuedJobLog list = new ContinuedJobLog(file, command, parallelExitValues, skipped);
    copies.add(new Copy(list, 0));
    list.readExistingLines();
  }

  /** Has a file replaced by a table of all when this is closed, if it was brought up to date. */
  public void tabulateIn(ResultTable file) {
    file.announceReplacement(log);
    table = file;
  }

  /**
   * Has outputs printed, if {@code whole} also what earlier lists have shown; closes the printer.
   */
  public void printTo(OutputPrinter printer, boolean keepOrder, boolean whole) {
    printed = new PrintedResults(log, printer, keepOrder, whole ? 0 : log.earlier().shown());
  }

  /** Has each outcome rewritten before it is printed; to be called after {@link #printTo}. */
  public void printAs(Function<ItemResult, Bytes> text) {
    if (printed != null) {
      printed.printAs(text);
    }
  }

  /** Has one more hear of each outcome that comes from the ledger, on the thread that collects. */
  public void tell(Consumer<ItemResult> who) {
    listener = listener.andThen(who);
  }

  /** Tells of all outcomes of this Job that are kept, in their order; of each only once. */
  public void recall(Consumer<ItemResult> who) {
    recalled = log.read(recalled, entry -> who.accept(entry.outcome().moved(-first)));
  }

  /** Where all of them are kept, by the indexes that they have there. */
  public ResultLog log() {
    return log;
  }

  /** How much there is by now. */
  public long bytes() {
    return log.end();
  }

  /** The number of the next outcome that is wanted from the ledger. */
  public long next() {
    return Math.max(0, log.next() - first);
  }

  /** Takes an outcome from the ledger. */
  public void add(ItemResult outcome) {
    log.accept(outcome.moved(first));
    listener.accept(outcome);
  }

  /** Makes all durable, in the files that the person named too: then the ledger may forget it. */
  public void sync() {
    log.sync();
    refresh();
  }

  /** Whether outcomes can be added: not while another process does so. */
  public boolean claim() {
    return log.claim();
  }

  /** Sees what another process has added. */
  public void refresh() {
    log.refresh();
    current = true;
    copies.forEach(Copy::update);
  }

  /** Whether there are failures that count, so that {@link #putBack} may be needed. */
  public boolean hasFailures() {
    return log.hasFailures();
  }

  /** Says which items were put back after they had failed: their failures do not count any more. */
  public void putBack(LongPredicate items) {
    log.putBack(index -> index >= first && items.test(index - first));
  }

  /** Whether anything is printed. */
  public boolean prints() {
    return printed != null;
  }

  /** Prints what is new; all the rest, over gaps in the order too, if the Job is {@code over}. */
  public void print(boolean over) {
    if (printed != null) {
      printed.update(over);
    }
  }

  @Override
  public void close() {
    try (log;
        PrintedResults printing = printed) {
      copies.forEach(copy -> copy.file.close());
      if (table != null && current) {
        table.write(log);
      }
    }
  }

  private final class Copy {
    private final ResultSink file;
    private long at;

    Copy(ResultSink file, long at) {
      this.file = file;
      this.at = at;
    }

    void update() {
      long unused =
          log.read(
              at,
              entry -> {
                file.accept(entry.outcome());
                // One by one: what failed in the middle goes on there, and repeats nothing.
                at = entry.end();
              });
      file.sync();
    }
  }
}
