package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.platform.OperatingSystem;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records which of a Job's results standard output already has, in a small note in the state
 * folder. Not thread-safe.
 *
 * <p>For a terminal, a result counts as shown once any terminal has shown it. For a file behind
 * {@code >} or {@code >>}, the note records the file's length and a checksum before and after each
 * write. From these the next run can tell whether the shell has emptied the file, and how much a
 * killed run wrote. Other writers may share the file, as with {@code >out 2>&1}. Nothing is
 * recorded for a pipe, which has a new reader each time.
 */
public final class OutputPlace implements AutoCloseable {
  /** A destination for which nothing is recorded, such as a pipe. */
  public static final OutputPlace UNKNOWN = new OutputPlace();

  private static final int NOTE_BYTES = 6 * Long.BYTES;
  private static final int TAIL_BYTES = 512;

  private final Path noted;
  private final @Nullable FileChannel note;
  private final @Nullable FileChannel file;
  private final @Nullable FileChannel writer;
  private Shown shown = Shown.NOTHING;

  /**
   * The indexes of the results that were shown before the log was rewritten. They follow the note's
   * numbers.
   */
  private BitSet carried = new BitSet();

  /**
   * The offset up to which the file matches what a killed run was writing, or -1 if there is
   * nothing to compare.
   */
  private long compared = -1;

  private boolean writing;

  // The write position at the last check, and the checksum of the bytes just before it.
  private long length;
  private long tail;

  private OutputPlace() {
    noted = Path.of("");
    note = null;
    file = null;
    writer = null;
  }

  private OutputPlace(Path noted, @Nullable FileChannel file, @Nullable FileChannel writer)
      throws IOException {
    this.noted = noted;
    this.note = DiskSpace.open(noted);
    this.file = file;
    this.writer = writer;
    ByteBuffer last = ByteBuffer.allocate(NOTE_BYTES);
    if (note.read(last, 0) < NOTE_BYTES) {
      // There is no note, so nothing has been shown.
      last = ByteBuffer.allocate(NOTE_BYTES);
    }
    last.clear();
    Shown before = new Shown(last.getLong(), last.getLong(), last.getLong());
    long then = last.getLong();
    long checksum = last.getLong();
    boolean cut = last.getLong() == 1;
    look();
    // A file that was left empty has nothing, even if an update has passed over earlier results.
    if (file == null || ((then > 0 || cut) && then <= length && checksum == tail(file, then))) {
      shown = before;
      compared = cut ? then : -1;
      carried = BitSet.valueOf(Channels.newInputStream(note.position(NOTE_BYTES)).readAllBytes());
    } else {
      note.truncate(0);
    }
  }

  /**
   * Returns the record for this process's standard output.
   *
   * @param notes gives the path of the note with a given name
   * @param again whether results are shown again, except in a file behind {@code >>}
   */
  public static OutputPlace ofStandardOutput(Function<String, Path> notes, boolean again) {
    Optional<Path> output = OperatingSystem.CURRENT.pathToReopen(1).filter(Files::isRegularFile);
    try {
      if (output.isPresent()) {
        Object key = Files.readAttributes(output.get(), BasicFileAttributes.class).fileKey();
        Path note = notes.apply("file" + String.valueOf(key).replaceAll("[^0-9A-Za-z]+", "-"));
        adoptNoteOfOtherDevice(output.get(), note);
        if (again && !OperatingSystem.CURRENT.mayAppend(1) && Files.exists(note)) {
          // An empty note says that nothing has been shown.
          Files.write(note, new byte[0]);
        }
        FileChannel writer = new FileOutputStream(FileDescriptor.out).getChannel();
        return file(output.get(), writer, note);
      }
      return !again && Terminal.isStandardOutput() ? terminal(notes.apply("terminal")) : UNKNOWN;
    } catch (IOException e) {
      // A file that cannot be read cannot be compared with the note.
      return UNKNOWN;
    }
  }

  /**
   * A shared folder has another device number on each node. So of all notes about this inode, the
   * one that matches most of the file's content counts.
   */
  static void adoptNoteOfOtherDevice(Path output, Path note) throws IOException {
    String glob = String.valueOf(note.getFileName()).replaceFirst("-dev-[0-9a-f]+-", "-dev-*-");
    Path best = note;
    try (FileChannel content = FileChannel.open(output, StandardOpenOption.READ);
        DirectoryStream<Path> notes = Files.newDirectoryStream(note.resolveSibling(""), glob)) {
      long most = matchingBytes(content, note);
      for (Path other : notes) {
        long matching = matchingBytes(content, other);
        if (matching > most) {
          most = matching;
          best = other;
        }
      }
    }
    if (!best.equals(note)) {
      Files.write(note, Files.readAllBytes(best));
    }
  }

  /** Returns the length that a note has recorded, if the file still has those bytes, or else 0. */
  private static long matchingBytes(FileChannel content, Path note) throws IOException {
    if (note.toFile().length() < NOTE_BYTES) {
      return 0;
    }
    ByteBuffer numbers = ByteBuffer.wrap(Files.readAllBytes(note)).position(3 * Long.BYTES);
    long length = numbers.getLong();
    boolean matches =
        length > 0 && length <= content.size() && numbers.getLong() == tail(content, length);
    return matches ? length : 0;
  }

  /** Says whether a destination has the result at an offset of the log. */
  public interface Coverage {
    /** Returns whether the result of the item with this index, at this offset, was shown. */
    boolean covers(long offset, int index);
  }

  /**
   * Copies a note for a log that is being rewritten.
   *
   * @param translation returns the new indexes of the results that were shown
   */
  public static void carry(Path from, Path to, Function<Coverage, BitSet> translation) {
    try {
      ByteBuffer old = ByteBuffer.wrap(Files.readAllBytes(from));
      if (old.limit() < NOTE_BYTES) {
        return;
      }
      Shown before = new Shown(old.getLong(), old.getLong(), old.getLong());
      int placeAt = old.position();
      BitSet carried = BitSet.valueOf(old.position(NOTE_BYTES));
      byte[] given =
          translation
              .apply((offset, index) -> carried.get(index) || before.covers(offset, index))
              .toByteArray();
      ByteBuffer next = ByteBuffer.allocate(NOTE_BYTES + given.length).position(placeAt);
      Files.write(to, next.put(old.array(), placeAt, NOTE_BYTES - placeAt).put(given).array());
      // The time says when the destination was last used.
      Files.setLastModifiedTime(to, Files.getLastModifiedTime(from));
    } catch (IOException e) {
      throw FileErrors.writing(to, e);
    }
  }

  /** Returns whether an item's result was shown before the log was rewritten. */
  boolean hadBeforeRewriting(long index) {
    return carried.get(Math.toIntExact(index));
  }

  static OutputPlace terminal(Path note) throws IOException {
    return new OutputPlace(note, null, null);
  }

  /**
   * Returns the record for a file that standard output is redirected to. It is read at {@code path}
   * and written through {@code writer}.
   */
  static OutputPlace file(Path path, FileChannel writer, Path note) throws IOException {
    return new OutputPlace(note, FileChannel.open(path, StandardOpenOption.READ), writer);
  }

  /** Returns whether the destination is a non-empty file that is not known to hold any results. */
  public boolean hasOther() {
    return length > 0 && compared < 0 && shown.equals(Shown.NOTHING) && carried.isEmpty();
  }

  /** Returns how many of the current list's results in a log the destination has already. */
  public long countShown(ResultLog log) {
    AtomicLong count = new AtomicLong();
    if (!shown.equals(Shown.NOTHING) || !carried.isEmpty()) {
      log.read(
          log.earlier().listedFrom(),
          entry -> {
            long index = entry.outcome().index();
            if (log.isNewest(entry)
                && (shown.covers(entry.offset(), index) || hadBeforeRewriting(index))) {
              count.incrementAndGet();
            }
          });
    }
    return count.get();
  }

  Shown shown() {
    return shown;
  }

  /**
   * Records that this output is about to be written. Returns how many of its bytes a killed run has
   * already written.
   */
  int begin(byte[] output) {
    if (file == null) {
      return 0;
    }
    writing = true;
    int there = proceed(output);
    try {
      // Otherwise the note keeps the offset at which the interrupted write began.
      if (there == 0) {
        write();
      }
      return there;
    } catch (IOException e) {
      throw FileErrors.writing(noted, e);
    }
  }

  /**
   * Returns how many bytes of the next piece of an output a killed run has already written. The
   * note keeps the offset at which the output began.
   */
  int proceed(byte[] piece) {
    if (file == null || compared < 0) {
      return 0;
    }
    try {
      int there = common(file, piece);
      compared = there == piece.length ? compared + there : -1;
      return there;
    } catch (IOException e) {
      throw FileErrors.writing(noted, e);
    }
  }

  /**
   * Returns how many leading bytes of the output the file already has at the offset {@link
   * #compared}.
   */
  private int common(FileChannel place, byte[] output) throws IOException {
    byte[] found = Channels.newInputStream(place.position(compared)).readNBytes(output.length);
    int same = Arrays.mismatch(found, output);
    if (same < 0 || same == found.length) {
      return found.length;
    }
    // Another writer's line may begin like ours, so only whole matching lines count.
    while (same > 0 && output[same - 1] != '\n') {
      same--;
    }
    return same;
  }

  void wrote(Shown now) {
    if (note == null || now.equals(shown)) {
      return;
    }
    shown = now;
    writing = false;
    try {
      look();
      // The note is written now, because a later run with another order or with tags could not
      // recognize the last output.
      if (file == null || isAllKnown(file)) {
        write();
      }
    } catch (IOException e) {
      throw FileErrors.writing(noted, e);
    }
  }

  /**
   * Returns false after an incomplete write, and until all of a killed run's output has been
   * compared.
   */
  private boolean isAllKnown(FileChannel place) throws IOException {
    return !writing && (compared < 0 || compared == place.size());
  }

  /**
   * Returns whether the file still ends with what was written last. With {@code >>} writing
   * continues regardless, since logs are rotated that way. With {@code >} it would leave a gap of
   * zeros, so this throws and the next run writes everything.
   */
  private boolean look() throws IOException {
    if (file == null || writer == null) {
      return true;
    }
    boolean whole = tail(file, length) == tail;
    if (!whole && writer.position() >= length) {
      Objects.requireNonNull(note).truncate(0);
      throw GleanerException.permanent(
          "The file that standard output is redirected to was emptied or overwritten, as by a second start of this command."
              + " Nothing is lost: resume with --job NAME, which gleaner status shows.");
    }
    length = writer.position();
    tail = tail(file, length);
    return whole;
  }

  /** Replaces the note with a single write, so that a kill leaves either the old or the new one. */
  private void write() throws IOException {
    FileChannel to = Objects.requireNonNull(note);
    boolean whole = look();
    if (!whole) {
      to.truncate(NOTE_BYTES);
    }
    Shown has = whole ? shown : Shown.NOTHING;
    ByteBuffer out = ByteBuffer.allocate(NOTE_BYTES);
    out.putLong(has.all()).putLong(has.next()).putLong(has.seen());
    out.putLong(length).putLong(tail).putLong(writing ? 1 : 0);
    DiskSpace.insist(noted, () -> to.write(out.flip(), 0));
  }

  /** Returns the checksum of the bytes just before an offset. */
  static long tail(FileChannel place, long length) throws IOException {
    ByteBuffer tail = ByteBuffer.allocate((int) Math.min(length, TAIL_BYTES));
    place.read(tail, length - tail.capacity());
    CRC32C checksum = new CRC32C();
    checksum.update(tail.flip());
    return checksum.getValue();
  }

  /** Records that this run has finished writing. */
  @Override
  public void close() {
    try (FileChannel small = note;
        FileChannel place = file) {
      if (place != null && isAllKnown(place)) {
        write();
      }
    } catch (IOException e) {
      throw FileErrors.writing(noted, e);
    }
  }

  /**
   * The results of a {@link ResultLog} that a destination has been given.
   *
   * @param all every result before this byte offset has been shown
   * @param next when printing in input order, the index of the next item to print
   * @param seen before this byte offset, every result with an index below {@code next} has been
   *     shown
   */
  public record Shown(long all, long next, long seen) {
    public static final Shown NOTHING = new Shown(0, 0, 0);

    boolean covers(long offset, long index) {
      return offset < all || (offset < seen && index < next);
    }
  }
}
