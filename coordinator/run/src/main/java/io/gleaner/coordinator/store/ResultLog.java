package io.gleaner.coordinator.store;

import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The file that holds a Job's collected results, in the order of their numbers. Everything that
 * shows results reads them from here. One process writes the file, and others may follow it. One
 * thread may add results while another syncs and others read.
 *
 * <p>The format is the documented JSON Lines of {@code --results}. When a failed item is retried
 * and ends again, its new line is appended and the old line's status becomes "retried", so that
 * every item counts once. {@code --update} marks all failures in the same way, and continues the
 * same log. The line of a large output has the path of a file in the log's {@link OutputFolder}.
 */
public final class ResultLog implements ResultSink {
  private static final int BATCH_BYTES = 1 << 19;

  private final Path file;
  private final String job;
  private final EarlierResults earlier;
  private final ResultEncoder encoder;
  private final OutputFolder outputs;

  /** For each item whose newest result is a failure, the offset of that result's line. */
  private final ItemOffsets failures = new ItemOffsets();

  private final RecentEntries recent = new RecentEntries();
  private final BitSet putBack = new BitSet();
  private final BitSet done = new BitSet();

  /** Files that were followed earlier. They stay open, because another thread may be reading. */
  private final List<FileChannel> replacedFiles = new ArrayList<>();

  private @Nullable AppendChannel written;
  private @Nullable FileChannel followed;
  private @Nullable LineReader anywhere;
  private @Nullable DeliveredResults delivered;
  private @Nullable Object followedKey;
  private boolean copied;
  private long lines;
  private long outcomes;
  private long highest;
  private long next;
  private long end;

  /** Creates a log that skips the first {@code known} results, which fill {@code bytes} bytes. */
  private ResultLog(Path file, String job, EarlierResults earlier, long known, long bytes) {
    this.file = file;
    this.job = job;
    this.earlier = earlier;
    this.encoder = new ResultEncoder(job, earlier.uid());
    this.outputs = OutputFolder.beside(file);
    this.highest = known - 1;
    this.next = known;
    this.end = bytes;
  }

  /**
   * Opens or creates a Job's log for writing. An incomplete last line is removed.
   *
   * @throws GleanerException a configuration error if the file holds anything but this Job's
   *     results, or a transient one if another process is writing it
   */
  public static ResultLog open(Path file, String job, EarlierResults earlier) {
    return new ResultLog(file, job, earlier, earlier.firstNumber(), earlier.bytes()).opened();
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

  /** Opens a log for reading while another process may write it. The file need not exist yet. */
  public static ResultLog follow(Path file, String job, EarlierResults earlier) {
    ResultLog log = new ResultLog(file, job, earlier, earlier.firstNumber(), earlier.bytes());
    log.refresh();
    return log;
  }

  /**
   * Opens another file as a copy of this log. If it holds the results of a different Job without a
   * chosen name, or this log before it was rewritten, it is emptied first.
   */
  public ResultLog copy(Path to) {
    try (AppendChannel there = new AppendChannel(to)) {
      LineReader first = there.lines(0);
      ResultLine line = first.next() ? ResultLine.parse(first.line()) : null;
      if (line != null
          && !line.uid().equals(earlier.uid())
          && (earlier.isVersionOf(line.uid()) || ResultLine.isUnnamed(first.line()))) {
        there.truncate(0);
        OutputFolder.beside(to).clear();
      }
    }
    ResultLog copy = new ResultLog(to, job, earlier, 0, 0).opened();
    adoptDelivered(copy);
    return copy;
  }

  /** Returns whether {@link #copy} would empty a file in which some result has output. */
  public static boolean hasUnnamedOutput(AppendChannel file) throws IOException {
    LineReader lines = file.lines(0);
    while (lines.next()
        && ResultLine.parse(lines.line()) != null
        && ResultLine.isUnnamed(lines.line())) {
      ItemResult result = ResultLine.decode(lines.line());
      if (result.output().size() > 0 || result.large().isThere()) {
        return true;
      }
    }
    return false;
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
      repairLastLine(opened, rest);
    }
    sync();
  }

  /**
   * Repairs a last line without a newline: a complete one gets its newline back, and a partial one
   * is removed.
   */
  private void repairLastLine(AppendChannel opened, LineReader rest) {
    if (ResultLine.isWhole(rest.line())) {
      note(rest);
      opened.append(new byte[] {'\n'});
    } else if (rest.isTorn(ResultLine.BEGINNING)) {
      opened.truncate(end);
    } else {
      throw refused("line " + (lines + 1) + " is not a result line.");
    }
  }

  /**
   * Becomes the log's writer if no other process is. Returns whether this process is the writer
   * now.
   */
  public synchronized boolean claim() {
    try {
      if (written == null) {
        write();
      }
      return !copied;
    } catch (GleanerException e) {
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Makes NFS show what another machine has added, which it promises only when a file is opened.
   */
  public synchronized void revalidate() {
    try {
      if (written == null) {
        FileChannel.open(file).close();
      }
    } catch (NoSuchFileException e) {
      // The run of an unnamed Job deletes its log at the end.
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Returns whether this process is the log's writer. */
  public synchronized boolean isClaimed() {
    return written != null && !copied;
  }

  /**
   * Makes a follower continue in a temporary copy, to which it can add results. It no longer sees
   * the file change, and cannot claim it.
   */
  public synchronized void continueInCopy() {
    if (written != null) {
      return;
    }
    refresh();
    try {
      Path temporary = Files.createTempFile("gleaner-results", "");
      try (OutputStream out = Files.newOutputStream(temporary)) {
        if (followed != null) {
          Files.copy(file, out);
        }
        written = new AppendChannel(temporary);
        copied = true;
        anywhere = null;
        written.truncate(Math.min(end, written.length()));
      } finally {
        Files.delete(temporary);
      }
    } catch (IOException e) {
      throw FileErrors.writing("a temporary copy of " + file, e);
    }
  }

  /** Reads the lines that another process has added since the last call. */
  public synchronized void refresh() {
    try {
      if (written == null) {
        followCurrentFile();
      }
      if (written == null && followed != null) {
        var unused = note(followed);
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Opens the file once it exists, and again when a takeover has replaced it with a copy. */
  private void followCurrentFile() throws IOException {
    try {
      Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
      if (followed == null || !Objects.equals(key, followedKey)) {
        FileChannel current = openToFollow();
        if (followed != null) {
          replacedFiles.add(followed);
        }
        followed = current;
        followedKey = key;
        anywhere = null;
      }
    } catch (NoSuchFileException e) {
      // Nothing has been collected yet, or the Job has been deleted.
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

  /**
   * Records the complete lines from {@link #end} on, and returns the reader positioned after the
   * last one.
   */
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
      throw refused("line " + lines + " is not a result line.");
    }
    if (line == null || !line.uid().equals(earlier.uid())) {
      throw refused("it has the results of another job (line " + lines + ").");
    }
    note(reader.offset(), line.status(), line.index(), line.number());
  }

  private void note(long offset, String status, long index, long number) {
    long failure = status.equals("failed") ? offset : ItemOffsets.NONE;
    // Every failure from an earlier list was retried by the update, so it is superseded.
    long superseded = numbering().isInLedger(index) ? failures.put(index, failure) : failure;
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

  /** Returns the log's file. */
  public Path file() {
    return file;
  }

  /** Returns the translation between the indexes of the ledger and those of this log. */
  public ItemNumbering numbering() {
    return earlier.numbering();
  }

  public String job() {
    return job;
  }

  public synchronized long next() {
    return next;
  }

  /**
   * Adds a result, which {@link #sync} makes durable. It is ignored if its item has left the list,
   * or is already done and ran again only because the ledger lost data.
   */
  @Override
  public void accept(ItemResult outcome) {
    // Keeping a large output may mean copying it, which must not hold up readers.
    append(outcome.large().isThere() && isWanted(outcome) ? outputs.keep(outcome) : outcome);
  }

  private synchronized boolean isWanted(ItemResult outcome) {
    long index = outcome.index();
    return outcome.number() >= next && !done.get(Math.toIntExact(index)) && earlier.stands(index);
  }

  private synchronized void append(ItemResult outcome) {
    long index = outcome.index();
    if (!isWanted(outcome)) {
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
   * Makes all added results durable, and thereby readable. Results may be added during the call.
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
   * Passes each result from an offset on to the reader, including superseded ones, and returns the
   * offset after the last. The offset must be 0 or the end of an entry.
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

  /**
   * Reads like {@link #read}, but stops after the entry that reaches {@code bytes} bytes past the
   * offset.
   */
  long readSome(long from, int bytes, Consumer<Entry> reader) {
    return parse(from, Math.min(end(), from + bytes), reader);
  }

  private long parse(long from, long to, Consumer<Entry> reader) {
    if (from >= to) {
      return from;
    }
    LineReader some = reader(from);
    while (some.end() < to) {
      List<Line> batch = new ArrayList<>();
      for (long last = Math.min(to, some.end() + BATCH_BYTES); some.end() < last; ) {
        batch.add(nextLine(some));
      }
      ParallelMap.apply(batch, this::decode).forEach(reader);
    }
    return some.end();
  }

  /** Returns the result at a byte offset. Only one thread may call this method. */
  public ItemResult at(long offset) {
    return decode(nextLine(readerAt(offset))).outcome();
  }

  /** Returns the line of the result that {@link #at} would return. */
  byte[] lineAt(long offset) {
    return nextLine(readerAt(offset)).bytes().array();
  }

  private synchronized LineReader readerAt(long offset) {
    if (anywhere == null) {
      anywhere = reader(offset);
    }
    anywhere.seek(offset);
    return anywhere;
  }

  private synchronized LineReader reader(long from) {
    return written != null
        ? written.lines(from)
        : new LineReader(file, Objects.requireNonNull(followed), from);
  }

  /** The lock keeps a status from being overwritten while its line is read. */
  private synchronized Line nextLine(LineReader reader) {
    if (!reader.next()) {
      throw FileErrors.reading(file, new IOException("no outcome at byte " + reader.offset()));
    }
    return new Line(reader.offset(), reader.end(), Bytes.wrap(reader.line()));
  }

  private Entry decode(Line line) {
    try {
      // The log and its folder may have been renamed since the line was written.
      return new Entry(
          line.offset(), line.end(), outputs.locate(ResultLine.decode(line.bytes().array())));
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Returns the byte offset up to which the log can be read. */
  public synchronized long end() {
    return end;
  }

  /**
   * Returns whether an entry is its item's current result: it is not superseded, the item is not
   * being retried, and the item is still in the list.
   */
  public synchronized boolean isNewest(Entry entry) {
    long index = entry.outcome().index();
    return earlier.stands(index)
        && (entry.outcome().done()
            || (failures.get(index) == entry.offset() && !putBack.get(Math.toIntExact(index))));
  }

  /** Returns the description of the results that earlier Jobs of this name left in the log. */
  public EarlierResults earlier() {
    return earlier;
  }

  /**
   * Describes this log for the next Job of the same name.
   *
   * @param shown the byte offset up to which a run that reached its end has printed the log
   * @param standing the indexes of the items that are done and in the next Job's list
   */
  public synchronized EarlierResults toNext(long shown, BitSet standing) {
    long count = Math.max(Math.max(next, highest + 1), earlier.endOfIndexes());
    long printed = Math.max(shown, earlier.shown());
    return new EarlierResults(earlier.uid(), count, end, printed, standing);
  }

  /**
   * Visits the current results of done items.
   *
   * @param onlyWithFiles whether to visit only those with an --output file or a large output, which
   *     is much faster
   */
  public void doneResults(boolean onlyWithFiles, Consumer<ItemResult> reader) {
    if (end() == 0) {
      return;
    }
    try {
      LineReader some = reader(0);
      while (some.end() < end() && some.next()) {
        if (!onlyWithFiles || ResultLine.mayNameFile(some.line())) {
          ItemResult result = outputs.locate(ResultLine.decode(some.line()));
          if (result.done() && earlier.stands(result.index())) {
            reader.accept(result);
          }
        }
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Returns how many items of the current Job are logged as done. */
  public synchronized long doneCount() {
    return done.cardinality();
  }

  public synchronized boolean hasFailures() {
    return !failures.isEmpty();
  }

  /**
   * Marks which failed items are being retried, so that their failures no longer count as their
   * results.
   */
  public synchronized void putBack(LongPredicate items) {
    failures.forEach(index -> putBack.set(Math.toIntExact(index), items.test(index)));
  }

  @Override
  public synchronized void close() {
    // Both handles are closed together, because closing either one releases the writer's lock.
    try (FileChannel reading = followed;
        AppendChannel writing = written) {
      anywhere = null;
      for (FileChannel replaced : replacedFiles) {
        replaced.close();
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  private record Line(long offset, long end, Bytes bytes) {}

  /** A result, with the byte offsets at which its line begins and ends. */
  public record Entry(long offset, long end, ItemResult outcome) {}
}
