package io.gleaner.coordinator.store;

import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The file that holds a Job's collected results, in the order of their numbers. Everything that
 * shows results reads them from here. One process writes the file, and others may follow it. One
 * thread may add results while another syncs and others read.
 *
 * <p>The format is the documented JSON Lines of {@code --results}. When a failed item is retried
 * and ends again, its new line is appended and the old line's status becomes "retried", so that
 * every item counts once. So does that of a success which a failure {@linkplain ItemResult#retracts
 * retracts}. {@code --update} marks all failures in the same way, and continues the same log. The
 * line of a large output has the path of a file in the log's {@link OutputFolder}.
 *
 * <p>The log recognizes a result by its item, because a ledger that was rolled back hands out the
 * same numbers again. It skips {@link DamagedLines}, and never removes a sound one.
 */
public final class ResultLog implements ResultSink {
  private static final int BATCH_BYTES = 1 << 19;

  private final Path file;
  private final String job;
  private final EarlierResults earlier;

  /** Whether Gleaner has named the file, so that anything in it that is not a result is damage. */
  private final boolean own;

  private final ResultLogFile files;
  private final ResultEncoder encoder;
  private final Function<byte[], @Nullable ResultLine> heads;
  private final OutputFolder outputs;
  private final LoggedItems items;
  private final DamagedLines damaged = new DamagedLines();
  private final RecentEntries recent = new RecentEntries();

  /** The offsets of the retracted successes, which {@link #recent} may still have. */
  private final Set<Long> retracted = ConcurrentHashMap.newKeySet();

  /** The offset of each item's latest success. It is read only once a retraction needs it. */
  private @Nullable ItemOffsets successes;

  private @Nullable DeliveredResults delivered;

  /** The offset at which the lines of the current Job's items begin. */
  private long currentFrom;

  private long lines;
  private long next;
  private long end;

  private ResultLog(Path file, String job, EarlierResults earlier, boolean own) {
    this.file = file;
    this.job = job;
    this.earlier = earlier;
    this.own = own;
    this.files = new ResultLogFile(file, job, earlier.uid());
    this.encoder = new ResultEncoder(job, earlier.uid());
    this.heads = ResultLine.parserFor(earlier.uid());
    this.outputs = OutputFolder.beside(file, own);
    this.items = new LoggedItems(earlier);
  }

  /** Lets the log continue after the results of earlier lists, even if it has lost those. */
  private ResultLog continued() {
    currentFrom = earlier.bytes();
    next = earlier.firstNumber();
    return this;
  }

  /**
   * Opens a file that the user has named, like {@link #open(Path, String, EarlierResults,
   * boolean)}.
   */
  public static ResultLog open(Path file, String job, EarlierResults earlier) {
    return open(file, job, earlier, /* own= */ false);
  }

  /**
   * Opens or creates a Job's log for writing. An incomplete last line is removed.
   *
   * @param own whether Gleaner has named the file, and not the user
   * @throws GleanerException a configuration error if the file holds anything but this Job's
   *     results, or a transient one if another process is writing it
   */
  public static ResultLog open(Path file, String job, EarlierResults earlier, boolean own) {
    return new ResultLog(file, job, earlier, own).continued().after(ResultLog::write);
  }

  /** Opens a log for reading while another process may write it. The file need not exist yet. */
  public static ResultLog follow(Path file, String job, EarlierResults earlier, boolean own) {
    return new ResultLog(file, job, earlier, own).continued().after(ResultLog::refresh);
  }

  private ResultLog after(Consumer<ResultLog> opening) {
    try {
      opening.accept(this);
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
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
        OutputFolder.beside(to).clear(there.lines(0));
        there.truncate(0);
      }
    }
    return new ResultLog(to, job, earlier, /* own= */ false).after(ResultLog::write);
  }

  /**
   * Returns whether {@link #copy} would empty a file of another Job in which a successful result
   * has output.
   */
  public static boolean hasUnnamedSuccessOfOther(AppendChannel file, String uid)
      throws IOException {
    for (LineReader lines = file.lines(0); lines.next(); ) {
      ResultLine line = ResultLine.parse(lines.line());
      if (line == null || line.uid().equals(uid) || !ResultLine.isUnnamed(lines.line())) {
        return false;
      }
      ItemResult result = ResultLine.decode(lines.line());
      if (result.done() && result.outputSize() > 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether a file begins with a result of another Job that had this name. Call it before
   * this process locks the file, because it would release that lock.
   */
  public static boolean isOfNamesake(Path file, String job, EarlierResults current)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      LineReader first = new LineReader(file, channel, 0);
      ResultLine line = first.next() ? ResultLine.parse(first.line()) : null;
      return line != null
          && !current.isVersionOf(line.uid())
          && ResultLine.isWhole(first.line())
          && ResultLine.jobOf(first.line()).equals(job);
    }
  }

  /** Returns whether {@link #copy} would empty a file in which some result has output. */
  public static boolean hasUnnamedOutput(Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (AppendChannel locked = new AppendChannel(file)) {
      LineReader lines = locked.lines(0);
      while (lines.next()
          && ResultLine.parse(lines.line()) != null
          && ResultLine.isUnnamed(lines.line())) {
        ItemResult result = ResultLine.decode(lines.line());
        if (result.output().size() > 0 || result.large().isThere()) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /**
   * Notes what an older release had delivered before the Job was upgraded. An output that it had
   * printed is not accepted again.
   */
  public synchronized void continueAfter(DeliveredResults results) {
    delivered = results;
  }

  /** Returns true if the Job was begun by a release that kept no log of results. */
  public synchronized boolean beganWithoutLog() {
    return delivered != null;
  }

  /** Returns the lowest index whose output was not printed before the Job was upgraded. */
  public synchronized long firstUnprinted() {
    return delivered == null ? 0 : delivered.printed().nextClearBit(0);
  }

  /** Returns how many results a release that kept no log had delivered. */
  public synchronized long deliveredWithoutLog() {
    return delivered == null ? 0 : delivered.count();
  }

  private synchronized void write() {
    AppendChannel opened = files.openForWriting();
    LineReader rest = noteNewLines();
    if (!own) {
      requireNoForeignLine();
      damaged.blank(opened);
    }
    if (end < opened.length()) {
      repairLastLine(opened, rest);
    }
    DamagedLines.pad(opened, currentFrom);
    sync();
  }

  /**
   * Repairs a last line without a newline: a complete one gets its newline back, and a partial one
   * is removed. Either may be followed by the zeros of a power cut.
   */
  private void repairLastLine(AppendChannel opened, LineReader rest) {
    byte[] line = Bytes.latin1(Bytes.wrap(rest.line()).latin1().split("\0", 2)[0]).array();
    if (ResultLine.isWhole(line) && parseHead(line, lines + 1) != null) {
      opened.truncate(end + line.length);
      opened.append(new byte[] {'\n'});
      opened.flush();
      noteNewLines();
    } else if (own || (rest.isTorn(ResultLine.BEGINNING) && !ResultLine.isWhole(line))) {
      opened.truncate(end);
    } else {
      throw refused("line " + (lines + 1) + " is not a result line.");
    }
  }

  private void requireNoForeignLine() {
    if (damaged.firstForeign() > 0) {
      throw refused("line " + damaged.firstForeign() + " is not a result line.");
    }
  }

  /**
   * Becomes the log's writer if no other process is. Returns whether this process is the writer
   * now. What it has {@linkplain #continueInCopy added privately} is moved to the file, unless
   * another process has written there meanwhile.
   */
  public synchronized boolean claim() {
    try {
      if (!files.isWritable()) {
        write();
      } else if (isCopied()) {
        sync();
        files.publishContinuation(outputs);
      }
      return !isCopied();
    } catch (GleanerException e) {
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
      return false;
    }
  }

  /** Returns whether this follower has added results that are not in the file. */
  public synchronized boolean isCopied() {
    return files.hasContinuation();
  }

  /** Makes {@link #refresh} see what another machine has added over NFS. */
  public synchronized void revalidate() {
    files.revalidate();
  }

  /** Returns whether this process is the log's writer. */
  public synchronized boolean isClaimed() {
    return files.isWritable() && !isCopied();
  }

  /**
   * Lets a follower add results of its own, which go to a temporary file. It then no longer sees
   * what other processes add.
   */
  public synchronized void continueInCopy() {
    if (!files.isWritable()) {
      refresh();
      files.continueAt(end);
      DamagedLines.pad(files.writer(), currentFrom);
    }
  }

  /** Reads the lines that another process has added since the last call. */
  public synchronized void refresh() {
    if (!files.isWritable() && files.follow()) {
      noteNewLines();
      if (!own && items.highest() < 0) {
        requireNoForeignLine();
      }
    }
  }

  /**
   * Records the complete lines from {@link #end} on, and returns the reader positioned after the
   * last one.
   */
  private LineReader noteNewLines() {
    LineReader reader = files.reader(end);
    while (reader.next()) {
      lines++;
      ResultLine line = reader.hasZeros() ? null : parseHead(reader.line(), lines);
      if (line == null) {
        damaged.add(reader, lines);
      } else {
        note(reader.offset(), line.status(), line.index(), line.number());
        if (ResultLine.mayNameLargeOutput(reader.line())) {
          checkLargeOutput(reader);
        }
      }
      end = reader.end();
    }
    return reader;
  }

  private void checkLargeOutput(LineReader reader) {
    Entry entry =
        decode(
            new Line(
                reader.offset(),
                reader.end(),
                Bytes.wrap(reader.line()),
                /* isDamaged= */ false,
                /* isPrivate= */ false));
    if (entry != null && ResultOutput.isLost(entry.outcome())) {
      items.loseOutput(entry.outcome().index());
    }
  }

  /** Returns null for a line that is not a result, and throws for the result of another Job. */
  private @Nullable ResultLine parseHead(byte[] bytes, long number) {
    ResultLine line = heads.apply(bytes);
    if (line == null
        ? UnnumberedResults.uidOf(bytes).isPresent()
        : !line.uid().equals(earlier.uid())) {
      throw refused("it has the results of another job (line " + number + ").");
    }
    return ResultLine.isClosed(bytes) ? line : null;
  }

  private void note(long offset, String status, long index, long number) {
    if (successes != null && status.equals("done")) {
      successes.put(index, offset);
    }
    long superseded = items.add(offset, status, index);
    if (superseded != ItemOffsets.NONE && files.isWritable()) {
      files.writer().overwrite(superseded, ResultEncoder.retried(index));
    }
    next = Math.max(next, number + 1);
  }

  private GleanerException refused(String why) {
    return GleanerException.configuration(
        own
            ? "Cannot use the stored results in %s: %s Move that file away, or start anew with gleaner delete %s."
                .formatted(file, why, job)
            : "Cannot append results to %s: %s Name another file with --results, or move this one away."
                .formatted(file, why));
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

  /** Returns a number above those of all results. */
  public synchronized long next() {
    return next;
  }

  /**
   * Adds a result if the log {@linkplain #lacks lacks} it. {@link #sync} makes it durable. It keeps
   * its number unless that has been used.
   */
  @Override
  public void accept(ItemResult outcome) {
    if (lacks(outcome)) {
      // Keeping a large output may mean copying it, which must not hold up readers.
      append(outcome.large().isThere() && !isCopied() ? outputs.keep(outcome) : outcome);
    }
  }

  /**
   * Returns whether a result is new. It is not if its item has left the list, or is already done
   * and ran again only because the ledger lost data, or if the log has this failure or a later one.
   * A failure that retracts the logged success is new.
   */
  public synchronized boolean lacks(ItemResult outcome) {
    long index = outcome.index();
    if (successRetractedBy(outcome) != null) {
      return true;
    }
    if (items.isDone(index)
        || !earlier.stands(index)
        || (delivered != null && delivered.printedDone().get(Math.toIntExact(index)))) {
      return false;
    }
    long offset = items.failureOf(index);
    if (outcome.done() || offset == ItemOffsets.NONE) {
      return true;
    }
    if (files.isWritable()) {
      files.writer().flush();
    }
    Entry logged = decode(nextLine(reader(offset)));
    return logged == null || isLater(outcome, logged.outcome());
  }

  private @Nullable Line successRetractedBy(ItemResult outcome) {
    if (!outcome.mayRetract() || !items.isDone(outcome.index())) {
      return null;
    }
    if (files.isWritable()) {
      files.writer().flush();
    }
    long offset = successes().get(outcome.index());
    Line line = offset == ItemOffsets.NONE ? null : nextLine(reader(offset));
    Entry logged = line == null ? null : decode(line);
    return logged != null && outcome.retracts(logged.outcome()) ? line : null;
  }

  private ItemOffsets successes() {
    if (successes == null) {
      ItemOffsets found = new ItemOffsets();
      long to = files.isWritable() ? files.writer().length() : end;
      for (long at = 0; at < to; ) {
        LineReader some = reader(at);
        for (long last = endOfReader(at, to); at < last; at = some.end()) {
          Line line = nextLine(some);
          ResultLine head = line.isDamaged() ? null : heads.apply(line.bytes().array());
          if (head != null && head.status().equals("done")) {
            found.put(head.index(), line.offset());
          }
        }
      }
      successes = found;
    }
    return successes;
  }

  /** Numbers may be handed out twice and clocks may differ, so either one makes a failure later. */
  private static boolean isLater(ItemResult failure, ItemResult logged) {
    boolean same =
        failure.startedAt() == logged.startedAt()
            && failure.durationMillis() == logged.durationMillis()
            && failure.worker().equals(logged.worker())
            && failure.output().equals(logged.output());
    return !same
        && (failure.number() >= logged.number() || failure.startedAt() > logged.startedAt());
  }

  /** Returns whether an item's result was found without the file that has its large output. */
  public synchronized boolean hasLostOutput(long index) {
    return items.hasLostOutput(index);
  }

  /**
   * Returns those of the ended items that have no current result.
   *
   * @param failed the ended items for which a failure is enough
   */
  public synchronized BitSet lacking(BitSet ended, BitSet failed) {
    return items.lacking(ended, failed);
  }

  private synchronized void append(ItemResult given) {
    // A result of an earlier list has its number already, and must not use up one of this list.
    ItemResult outcome =
        earlier.numbering().isInLedger(given.index())
            ? given.moved(Math.max(0, next - given.number()), 0)
            : given;
    AppendChannel out = files.writer();
    Line success = successRetractedBy(outcome);
    if (success != null) {
      retracted.add(success.offset());
      out.overwrite(success.offset(), ResultEncoder.retracted(success.bytes()));
    }
    long offset = out.length();
    encoder.append(outcome, out);
    recent.add(offset, out.length(), outcome);
    note(offset, outcome.done() ? "done" : "failed", outcome.index(), outcome.number());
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
      force = files.writer().beginSync();
      length = files.writer().length();
      entries = recent.cut();
    }
    force.run();
    synchronized (this) {
      end = length;
      recent.synced(entries, length);
    }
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
        parse(at, entries.get(0).offset(), reader);
        entries.stream().filter(this::isNotRetracted).forEach(reader);
        at = entries.getLast().end();
      }
    }
    return parse(at, to, reader);
  }

  private boolean isNotRetracted(Entry entry) {
    return retracted.isEmpty() || !retracted.contains(entry.offset());
  }

  /**
   * Reads like {@link #read}, but stops after the entry that reaches {@code bytes} bytes past the
   * offset. It passes on at least one entry, unless there are no more.
   */
  long readSome(long from, int bytes, Consumer<Entry> reader) {
    List<Entry> some = new ArrayList<>();
    long at = from;
    while (some.isEmpty() && at < end()) {
      at = parse(at, Math.min(end(), at + bytes), some::add);
    }
    some.forEach(reader);
    return at;
  }

  private long parse(long from, long to, Consumer<Entry> reader) {
    long at = from;
    while (at < to) {
      LineReader some = reader(at);
      for (long last = endOfReader(at, to); at < last; at = some.end()) {
        List<Line> batch = new ArrayList<>();
        for (long full = Math.min(last, at + BATCH_BYTES); some.end() < full; ) {
          batch.add(nextLine(some));
        }
        for (Optional<Entry> entry :
            ParallelMap.apply(batch, line -> Optional.ofNullable(decode(line)))) {
          entry.ifPresent(reader);
        }
      }
    }
    return at;
  }

  private synchronized long endOfReader(long from, long to) {
    return files.endOfReader(from, to);
  }

  /** Returns the result at a byte offset. Only one thread may call this method. */
  public ItemResult at(long offset) {
    Entry entry = decode(nextLine(readerAt(offset)));
    if (entry == null) {
      throw noResultAt(offset);
    }
    return entry.outcome();
  }

  /** Returns the line of the result that {@link #at} would return. */
  byte[] lineAt(long offset) {
    return nextLine(readerAt(offset)).bytes().array();
  }

  private synchronized LineReader readerAt(long offset) {
    return files.sharedReader(offset);
  }

  private synchronized LineReader reader(long from) {
    return files.reader(from);
  }

  private GleanerException noResultAt(long offset) {
    return FileErrors.reading(file, new IOException("there is no result at byte " + offset));
  }

  /** The lock keeps a status from being overwritten while its line is read. */
  private synchronized Line nextLine(LineReader reader) {
    if (!reader.next()) {
      throw noResultAt(reader.offset());
    }
    long offset = reader.offset();
    return new Line(
        offset,
        reader.end(),
        Bytes.wrap(reader.line()),
        damaged.contains(offset),
        files.isPrivate(offset));
  }

  /** Returns null for a damaged line, whose item then counts as having no result. */
  private @Nullable Entry decode(Line line) {
    if (line.isDamaged()) {
      return null;
    }
    try {
      ItemResult result = ResultLine.decode(line.bytes().array());
      // The log and its folder may have been renamed since the line was written.
      return new Entry(
          line.offset(), line.end(), line.isPrivate() ? result : outputs.locate(result));
    } catch (IOException | RuntimeException e) {
      forget(line);
      return null;
    }
  }

  private synchronized void forget(Line line) {
    ResultLine head = ResultLine.parse(line.bytes().array());
    if (head != null) {
      items.remove(line.offset(), head);
    }
  }

  /** Returns the byte offset up to which the log can be read. */
  public synchronized long end() {
    return end;
  }

  /**
   * Returns whether an entry is its item's current result: it is not superseded, the item is not
   * being retried, the item is still in the list, and its output can be read.
   */
  public synchronized boolean isNewest(Entry entry) {
    long index = entry.outcome().index();
    return earlier.stands(index)
        && !items.hasLostOutput(index)
        && (entry.outcome().done()
            ? items.isDone(index) && isNotRetracted(entry)
            : items.isCurrentFailure(index, entry.offset()));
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
    long count = Math.max(Math.max(next, items.highest() + 1), earlier.endOfIndexes());
    long printed = Math.max(shown, earlier.shown());
    return new EarlierResults(earlier.uid(), count, end, printed, standing);
  }

  /**
   * Visits the current results of done items. Only the log's writer may call it.
   *
   * @param onlyWithFiles whether to visit only those with an --output file or a large output, which
   *     is much faster
   */
  public void doneResults(boolean onlyWithFiles, Consumer<ItemResult> reader) {
    long to = end();
    for (LineReader some = reader(0); some.end() < to; ) {
      Line line = nextLine(some);
      Entry entry =
          !onlyWithFiles || ResultLine.mayNameFile(line.bytes().array()) ? decode(line) : null;
      if (entry != null && entry.outcome().done() && earlier.stands(entry.outcome().index())) {
        reader.accept(entry.outcome());
      }
    }
  }

  /** Returns how many items are logged as done. */
  public synchronized long doneCount() {
    return items.doneCount();
  }

  public synchronized boolean hasFailures() {
    return items.hasFailures();
  }

  /**
   * Marks which failed items are being retried, so that their failures no longer count as their
   * results.
   */
  public synchronized void putBack(LongPredicate retried) {
    items.putBack(retried);
  }

  @Override
  public synchronized void close() {
    files.close();
  }

  private record Line(long offset, long end, Bytes bytes, boolean isDamaged, boolean isPrivate) {}

  /** A result, with the byte offsets at which its line begins and ends. */
  public record Entry(long offset, long end, ItemResult outcome) {}
}
