package io.gleaner.coordinator.output;

import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What standard output has of a Job's results already, as a small note beside them says. For one
 * thread.
 *
 * <p>A terminal has all that was shown on any. Of a file behind {@code >} or {@code >>} the note
 * says before and after each output how long it is and what is in it. So the next run knows whether
 * it is still that file, or one that the shell has emptied, and looks what a run that was killed
 * has written behind that length. Others may write to it too, as {@code >out 2>&1} does. Of a pipe
 * nothing is known: it has a new reader each time.
 */
public final class OutputPlace implements AutoCloseable {
  /** A place that nothing is known of. */
  public static final OutputPlace UNKNOWN = new OutputPlace();

  private static final int NOTE_BYTES = 6 * Long.BYTES;
  private static final int TAIL_BYTES = 512;

  private final Path noted;
  private final @Nullable FileChannel note;
  private final @Nullable FileChannel file;
  private final @Nullable FileChannel writer;
  private Shown shown = Shown.NOTHING;

  /** Up to where the file was found to have what would be written; -1 once it is known. */
  private long compared = -1;

  private boolean writing;

  // Where we wrote on when we looked last, and the checksum of what is before that.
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
      // There is none: nothing was shown.
      last = ByteBuffer.allocate(NOTE_BYTES);
    }
    last.clear();
    Shown before = new Shown(last.getLong(), last.getLong(), last.getLong());
    long then = last.getLong();
    long checksum = last.getLong();
    boolean cut = last.getLong() == 1;
    look();
    if (file == null || (then <= length && checksum == tail(file, then))) {
      shown = before;
      compared = cut ? then : -1;
    }
  }

  /**
   * What our standard output leads to.
   *
   * @param notes the file for the note of a place, by a name for that
   * @param again whether a terminal is to show once more what it has shown
   */
  public static OutputPlace ofStandardOutput(Function<String, Path> notes, boolean again) {
    Path output = Path.of("/dev/fd/1");
    try {
      BasicFileAttributes attributes = Files.readAttributes(output, BasicFileAttributes.class);
      if (attributes.isRegularFile() && attributes.fileKey() != null) {
        String name = attributes.fileKey().toString().replaceAll("[^0-9A-Za-z]+", "-");
        FileChannel writer = new FileOutputStream(FileDescriptor.out).getChannel();
        return file(output, writer, notes.apply("file" + name));
      }
      return !again && Terminal.isStandardOutput() ? terminal(notes.apply("terminal")) : UNKNOWN;
    } catch (IOException e) {
      // Nothing can be known of a file that we may only write to.
      return UNKNOWN;
    }
  }

  static OutputPlace terminal(Path note) throws IOException {
    return new OutputPlace(note, null, null);
  }

  /** A file that standard output was redirected to: where it can be read, and who writes it. */
  static OutputPlace file(Path path, FileChannel writer, Path note) throws IOException {
    return new OutputPlace(note, FileChannel.open(path, StandardOpenOption.READ), writer);
  }

  /** Whether it is a file that has something, but is not known to have any results. */
  public boolean hasOther() {
    return length > 0 && compared < 0 && shown.equals(Shown.NOTHING);
  }

  Shown shown() {
    return shown;
  }

  /** Says that output is about to be written; how many of its bytes a killed run has written. */
  int begin(byte[] output) {
    if (file == null) {
      return 0;
    }
    writing = true;
    try {
      if (compared >= 0) {
        int there = common(file, output);
        compared = there == output.length ? compared + there : -1;
        if (there > 0) {
          // The note still says where this began.
          return there;
        }
      }
      write();
      return 0;
    } catch (IOException e) {
      throw FileErrors.writing(noted, e);
    }
  }

  /** How many of the bytes the file has where the comparison has come to. */
  private int common(FileChannel place, byte[] output) throws IOException {
    byte[] found = Channels.newInputStream(place.position(compared)).readNBytes(output.length);
    int same = Arrays.mismatch(found, output);
    if (same < 0 || same == found.length) {
      return found.length;
    }
    // Others have written behind our last line, and may have begun theirs as our next one begins.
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
      // At once: a run with another order, or with tags, would not know the last output again.
      if (file == null || isAllKnown(file)) {
        write();
      }
    } catch (IOException e) {
      throw FileErrors.writing(noted, e);
    }
  }

  /** Not after an output that was not written whole, nor before all that is there was compared. */
  private boolean isAllKnown(FileChannel place) throws IOException {
    return !writing && (compared < 0 || compared == place.size());
  }

  /**
   * Whether the file still has what we wrote last. Behind {@code >>} we go on without it, as logs
   * are rotated so; behind {@code >} that would leave a gap of zeros, so the next run writes all.
   */
  private boolean look() throws IOException {
    if (file == null || writer == null) {
      return true;
    }
    boolean whole = tail(file, length) == tail;
    if (!whole && writer.position() >= length) {
      Objects.requireNonNull(note).truncate(0);
      throw GleanerException.permanent(
          "The file behind > was emptied or overwritten, as by a second start of this command."
              + " Nothing is lost: resume with --job NAME, which gleaner status shows.");
    }
    length = writer.position();
    tail = tail(file, length);
    return whole;
  }

  /** Writes the note anew in one go: a kill leaves the old one or the new one. */
  private void write() throws IOException {
    FileChannel to = Objects.requireNonNull(note);
    Shown has = look() ? shown : Shown.NOTHING;
    ByteBuffer out = ByteBuffer.allocate(NOTE_BYTES);
    out.putLong(has.all()).putLong(has.next()).putLong(has.seen());
    out.putLong(length).putLong(tail).putLong(writing ? 1 : 0);
    int unused = DiskSpace.insist(noted, () -> to.write(out.flip(), 0));
  }

  private static long tail(FileChannel place, long length) throws IOException {
    ByteBuffer tail = ByteBuffer.allocate((int) Math.min(length, TAIL_BYTES));
    int unused = place.read(tail, length - tail.capacity());
    CRC32C checksum = new CRC32C();
    checksum.update(tail.flip());
    return checksum.getValue();
  }

  /** Says that this run writes no more. */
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
   * Which outcomes of a {@link ResultLog} were shown at a place: all that lie before {@code all},
   * and of those before {@code seen} the ones of items below {@code next}, as when they are shown
   * in the order of the input.
   */
  public record Shown(long all, long next, long seen) {
    public static final Shown NOTHING = new Shown(0, 0, 0);

    boolean covers(long offset, long index) {
      return offset < all || (offset < seen && index < next);
    }
  }
}
