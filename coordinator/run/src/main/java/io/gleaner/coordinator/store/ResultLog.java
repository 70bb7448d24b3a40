package io.gleaner.coordinator.store;

import io.gleaner.coordinator.durable.AppendChannel;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.durable.LineReader;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of a Job that were collected, in the order of their numbers. Every place that shows
 * results gets them from here, when it likes and as often as it likes. One process writes it,
 * others may read along. One thread adds, one syncs, another may read.
 *
 * <p>It is a file of JSON Lines, as {@code --results} asks for, with the fields that the user's
 * documentation has. When an item that failed was put back and ends again, its new line is
 * appended, and the old one's status becomes "retried": so every item counts once. The next list of
 * the Job begins with that, and goes on in the log.
 */
public final class ResultLog implements ResultSink {
  private final Path file;
  private final String job;
  private final EarlierResults earlier;
  private final ResultEncoder encoder;

  /** Where the newest outcomes of items begin that are failures. */
  private final ItemOffsets failures = new ItemOffsets();

  private final RecentEntries recent = new RecentEntries();
  private final BitSet putBack = new BitSet();
  private final BitSet done = new BitSet();
  private @Nullable AppendChannel written;
  private @Nullable FileChannel followed;
  private @Nullable LineReader anywhere;
  private @Nullable DeliveredResults delivered;
  private long lines;
  private long outcomes;
  private long highest;
  private long next;
  private long end;

  /** One that knows so many outcomes of earlier lists, in so many bytes, without reading them. */
  private ResultLog(Path file, String job, EarlierResults earlier, long known, long bytes) {
    this.file = file;
    this.job = job;
    this.earlier = earlier;
    this.encoder = new ResultEncoder(job, earlier.uid());
    this.highest = known - 1;
    this.next = known;
    this.end = bytes;
  }

  /**
   * Opens or creates a Job's log to add to it; a last outcome that was not written whole is cut
   * off.
   *
   * @throws GleanerException configuration, if the file holds anything but this Job's results;
   *     transient, if another process writes it
   */
  public static ResultLog open(Path file, String job, EarlierResults earlier) {
    return new ResultLog(file, job, earlier, earlier.count(), earlier.bytes()).opened();
  }

  private ResultLog opened() {
    try {
      write();
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Reads along with whoever writes the log; it need not be there yet. */
  public static ResultLog follow(Path file, String job, EarlierResults earlier) {
    ResultLog log = new ResultLog(file, job, earlier, earlier.count(), earlier.bytes());
    log.refresh();
    return log;
  }

  /** One that has the results of another run is replaced, unless somebody has named that one. */
  public ResultLog copy(Path to) {
    try (AppendChannel there = new AppendChannel(to)) {
      LineReader first = there.lines(0);
      ResultLine line = first.next() ? ResultLine.parse(first.line()) : null;
      if (line != null && !line.uid().equals(earlier.uid()) && ResultLine.isUnnamed(first.line())) {
        there.truncate(0);
      }
    }
    ResultLog copy = new ResultLog(to, job, earlier, 0, 0).opened();
    adoptDelivered(copy);
    return copy;
  }

  /** The user's file is the only copy of what was delivered before the Job was upgraded. */
  private synchronized void adoptDelivered(ResultLog copy) {
    if (delivered != null && written != null && outcomes == next && next < copy.next()) {
      long unused = copy.read(0, entry -> accept(entry.outcome()));
      sync();
    }
  }

  /**
   * Notes what an older release had delivered before the Job was upgraded. An output that it had
   * printed is not accepted again.
   */
  public synchronized void continueAfter(DeliveredResults results) {
    delivered = results;
    done.or(results.printedDone());
  }

  /** Returns true if the Job was begun by a release that kept no log of results. */
  public synchronized boolean beganWithoutLog() {
    return delivered != null;
  }

  /** Returns the lowest index whose output was not printed before the Job was upgraded. */
  public synchronized long firstUnprinted() {
    return delivered == null ? 0 : delivered.printed().nextClearBit(0);
  }

  /** Returns how many results were delivered before the Job was upgraded and are not in the log. */
  public synchronized long missing() {
    return delivered == null ? 0 : Math.max(next, delivered.count()) - outcomes;
  }

  private synchronized void write() {
    AppendChannel opened = new AppendChannel(file);
    if (end == 0 && UnnumberedResults.begin(opened.lines(0), earlier.uid())) {
      opened.close();
      UnnumberedResults.convert(file, job, earlier.uid());
      opened = new AppendChannel(file);
    }
    written = opened;
    LineReader rest = note(opened.channel());
    if (end < opened.length()) {
      mend(opened, rest);
    }
    sync();
  }

  /** Decides on a last line without its newline: an editor may have taken only that away. */
  private void mend(AppendChannel opened, LineReader rest) {
    if (ResultLine.isWhole(rest.line())) {
      note(rest);
      opened.append(new byte[] {'\n'});
    } else if (rest.isTorn(ResultLine.BEGINNING)) {
      opened.truncate(end);
    } else {
      throw refused("line " + (lines + 1) + " of it is no result of Gleaner's.");
    }
  }

  /** Becomes its writer if nobody else is; whether it is now. */
  public synchronized boolean claim() {
    try {
      if (written == null) {
        write();
      }
      return true;
    } catch (GleanerException e) {
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
      return false;
    }
  }

  /** Sees what another process has added since. */
  public synchronized void refresh() {
    try {
      if (written == null && followed == null && Files.exists(file)) {
        followed = openToFollow();
      }
      if (written == null && followed != null) {
        var unused = note(followed);
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  private FileChannel openToFollow() throws IOException {
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    if (end > 0 || !UnnumberedResults.begin(new LineReader(file, channel, 0), earlier.uid())) {
      return channel;
    }
    channel.close();
    UnnumberedResults.convert(file, job, earlier.uid());
    return FileChannel.open(file, StandardOpenOption.READ);
  }

  /** Takes note of the lines from {@link #end} on; returns the reader behind the last one. */
  private LineReader note(FileChannel channel) {
    LineReader reader = new LineReader(file, channel, end);
    while (reader.next() && !reader.hasZeros()) {
      note(reader);
      end = reader.end();
    }
    return reader;
  }

  private void note(LineReader reader) {
    ResultLine line = ResultLine.parse(reader.line());
    lines++;
    if (line == null && UnnumberedResults.uidOf(reader.line()).isEmpty()) {
      throw refused("line " + lines + " of it is no result of Gleaner's.");
    }
    if (line == null || !line.uid().equals(earlier.uid())) {
      throw refused("it has the results of another job (line " + lines + ").");
    }
    note(reader.offset(), line.status(), line.index(), line.number());
  }

  private void note(long offset, String status, long index, long number) {
    long failure = status.equals("failed") ? offset : ItemOffsets.NONE;
    // Whatever had failed was put back with the next list.
    long superseded = earlier.has(index) ? failure : failures.put(index, failure);
    if (superseded != ItemOffsets.NONE && written != null) {
      written.overwrite(superseded, ResultEncoder.retried(index));
    }
    int bit = Math.toIntExact(index);
    highest = Math.max(highest, index);
    putBack.clear(bit);
    done.set(bit, status.equals("done"));
    next = number + 1;
    outcomes++;
  }

  private GleanerException refused(String why) {
    return GleanerException.configuration(
        ("Cannot append results to " + file + ": " + why)
            + " Name another file with --results, or move this one away.");
  }

  public String job() {
    return job;
  }

  public synchronized long next() {
    return next;
  }

  /**
   * Adds an outcome, to be made durable by {@link #sync}, if its item is still in the list. One
   * that is done has one result, also where a ledger that was spoilt had it run again.
   */
  @Override
  public synchronized void accept(ItemResult outcome) {
    long index = outcome.index();
    if (outcome.number() < next || done.get(Math.toIntExact(index)) || !earlier.stands(index)) {
      next = Math.max(next, outcome.number() + 1);
      return;
    }
    AppendChannel out = writer();
    long offset = out.length();
    encoder.append(outcome, out);
    recent.add(offset, out.length(), outcome);
    note(offset, outcome.done() ? "done" : "failed", index, outcome.number());
  }

  /**
   * Makes everything added so far durable; only then it can be read. More may be added meanwhile.
   */
  @Override
  public void sync() {
    Runnable force;
    long length;
    List<Entry> entries;
    synchronized (this) {
      force = writer().beginSync();
      length = writer().length();
      entries = recent.cut();
    }
    force.run();
    synchronized (this) {
      end = length;
      recent.synced(entries, length);
    }
  }

  private AppendChannel writer() {
    if (written == null) {
      throw new IllegalStateException("another process writes " + file);
    }
    return written;
  }

  /**
   * Shows outcomes in the order of their numbers, those that a newer one has superseded too: from
   * the beginning, 0, or where an entry ends. Returns where the last one ends.
   */
  public long read(long from, Consumer<Entry> reader) {
    long to;
    List<List<Entry>> known;
    synchronized (this) {
      to = end;
      known = recent.runs();
    }
    long at = from;
    for (List<Entry> entries : known) {
      if (at <= entries.get(0).offset()) {
        long unused = parse(at, entries.get(0).offset(), reader);
        entries.forEach(reader);
        at = entries.get(entries.size() - 1).end();
      }
    }
    return parse(at, to, reader);
  }

  /** Reads like {@link #read}, but stops at the first entry that ends {@code bytes} or more on. */
  long readSome(long from, int bytes, Consumer<Entry> reader) {
    return parse(from, Math.min(end(), from + bytes), reader);
  }

  private long parse(long from, long to, Consumer<Entry> reader) {
    if (from >= to) {
      return from;
    }
    LineReader some = reader(from);
    while (some.end() < to) {
      reader.accept(entry(some));
    }
    return some.end();
  }

  /** The outcome that lies at an offset; for the thread that reads. */
  public ItemResult at(long offset) {
    if (anywhere == null) {
      anywhere = reader(offset);
    }
    anywhere.seek(offset);
    return entry(anywhere).outcome();
  }

  private synchronized LineReader reader(long from) {
    return written != null
        ? written.lines(from)
        : new LineReader(file, Objects.requireNonNull(followed), from);
  }

  private Entry entry(LineReader reader) {
    try {
      // Not while a line is written over.
      synchronized (this) {
        if (!reader.next()) {
          throw new IOException("no outcome at byte " + reader.offset());
        }
      }
      return new Entry(reader.offset(), reader.end(), ResultLine.decode(reader.line()));
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Where that ends which can be read now. */
  public synchronized long end() {
    return end;
  }

  /** Whether no newer outcome of the item has come since, and none will; and it is in the list. */
  public synchronized boolean isNewest(Entry entry) {
    long index = entry.outcome().index();
    return earlier.stands(index)
        && (entry.outcome().done()
            || (failures.get(index) == entry.offset() && !putBack.get(Math.toIntExact(index))));
  }

  /** What there is of earlier lists. */
  public EarlierResults earlier() {
    return earlier;
  }

  /**
   * What all of this is to the next Job of the name, in whose list the {@code standing} items are
   * done; a run that came to its end has printed it up to the byte {@code shown}.
   */
  public synchronized EarlierResults toNext(long shown, BitSet standing) {
    long count = Math.max(next, highest + 1);
    long printed = Math.max(shown, earlier.shown());
    return new EarlierResults(earlier.uid(), count, end, printed, standing);
  }

  /**
   * Shows the items of all newest outcomes, also of those that are not in the list any more, from 0
   * or where earlier lists end. What they have put out is not read.
   */
  public void items(long from, EndedItems reader) {
    try {
      LineReader some = reader(from);
      while (some.end() < end() && some.next()) {
        ResultLine line = Objects.requireNonNull(ResultLine.parse(some.line()));
        if (!line.status().equals("retried")) {
          int index = Math.toIntExact(line.index());
          reader.read(ResultLine.item(some.line()), index, line.status().equals("done"));
        }
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  public synchronized boolean hasFailures() {
    return !failures.isEmpty();
  }

  /** Says which items were put back: their failures are not their newest outcomes any more. */
  public synchronized void putBack(LongPredicate items) {
    failures.forEach(index -> putBack.set(Math.toIntExact(index), items.test(index)));
  }

  @Override
  public synchronized void close() {
    // Last: closing any handle of the file gives up the lock of the one that writes.
    try (FileChannel reading = followed;
        AppendChannel writing = written) {
      anywhere = null;
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Sees an item that has ended, and its index in the log. */
  public interface EndedItems {
    /** Sees one; {@code done} or failed for good. */
    void read(Bytes item, int index, boolean done);
  }

  /** An outcome and where it lies in the file, in bytes. */
  public record Entry(long offset, long end, ItemResult outcome) {}
}
