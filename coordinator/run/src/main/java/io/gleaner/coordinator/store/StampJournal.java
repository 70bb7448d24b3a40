package io.gleaner.coordinator.store;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The file that records what a Job's results were made from, beside its log of results.
 *
 * <p>An entry is four big-endian longs: an item's index in the log, a subject, a value, and the
 * {@link Fingerprint} of those three. The subject is the fingerprint of an input's name, whether
 * the input was declared or only named by the item, or {@link #written} or {@link #made} of it, or
 * one of this class's constants. Entries are appended with single writes, so any thread or process
 * may add some. A run does not sync them, because an input without an entry is judged by its time.
 */
public record StampJournal(Path file) {
  /** The value is the version of the item's output, as in {@code ItemRecord}. */
  public static final long OUTPUT = 1;

  /** The item has run again under another index, so this result no longer counts. */
  public static final long SUPERSEDED = 2;

  /** The item must not start without its inputs. */
  public static final long NEEDS_INPUTS = 3;

  /** An earlier release has not kept what the item printed. */
  public static final long WITHOUT_RESULT = 4;

  /**
   * The value is the {@linkplain #fingerprint fingerprint} of a path that the Job writes. The index
   * is unused.
   */
  public static final long OWN_FILE = 5;

  /**
   * The Job was created by a release that looks at the files which items name. The index and the
   * value are unused.
   */
  public static final long WATCHES_NAMED_FILES = 6;

  /**
   * A program in the item's pipe has failed. The value is the time at which that attempt started.
   * Only 0.7.0 writes this and {@link #ACCEPTED_PIPE}, and no later version of the Job inherits
   * them.
   */
  public static final long FAILED_PIPE = 7;

  /** The user has accepted the result of the {@link #FAILED_PIPE} with the same value. */
  public static final long ACCEPTED_PIPE = 8;

  /**
   * The user has accepted that the item's files differ from those of its result. The value is a
   * fingerprint of the differences.
   */
  public static final long ACCEPTED_FILES = 11;

  /** The value for a {@link #made} file that existed when its item ended. */
  public static final long MADE = 1;

  /** The value for a {@link #made} file that the user has given up, even for a refresh. */
  public static final long NOT_NEEDED = 2;

  private static final int ENTRY_BYTES = 4 * Long.BYTES;
  private static final int BUFFER_BYTES = 1 << 16;
  private static final String WORKING_FOLDER = RawPath.name(Path.of("")).latin1() + "/";

  /** Receives entries. */
  public interface Reader {
    /** Receives one entry. */
    void accept(int index, long subject, long value);
  }

  /** Returns the fingerprint of a path, however it is spelled. Symbolic links are not resolved. */
  public static long fingerprint(Path path) {
    return Fingerprint.of(RawPath.name(path.toAbsolutePath().normalize()));
  }

  /** Returns the {@linkplain #fingerprint(Path) fingerprint} of the path with this name. */
  public static long fingerprint(Bytes name) {
    String text = name.latin1();
    String whole = text.startsWith("/") ? text : WORKING_FOLDER.concat(text);
    boolean isNormal = !whole.endsWith("/");
    for (int at = whole.indexOf('/'); isNormal && at >= 0; at = whole.indexOf('/', at + 1)) {
      isNormal = whole.charAt(at + 1) != '/' && whole.charAt(at + 1) != '.';
    }
    // Most names need no path, which would take several times as long.
    return isNormal ? Fingerprint.of(Bytes.latin1(whole)) : fingerprint(RawPath.of(name));
  }

  /**
   * Returns the subject for the version of a file that was written during its item's run.
   *
   * @param name the fingerprint of the file's name
   */
  public static long written(long name) {
    return Fingerprint.add(name, 1);
  }

  /**
   * Returns the subject for the fact that a file or folder is an item's product.
   *
   * @param name the fingerprint of its name
   */
  public static long made(long name) {
    return Fingerprint.add(name, 2);
  }

  /** Reads all entries that are undamaged, oldest first. */
  public void read(Reader reader) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = new byte[BUFFER_BYTES];
      for (int count; (count = in.readNBytes(bytes, 0, bytes.length)) > 0; ) {
        for (ByteBuffer some = ByteBuffer.wrap(bytes, 0, count);
            some.remaining() >= ENTRY_BYTES; ) {
          long index = some.getLong();
          long subject = some.getLong();
          long value = some.getLong();
          if (some.getLong() == checksum(index, subject, value)) {
            reader.accept((int) index, subject, value);
          }
        }
      }
    } catch (NoSuchFileException e) {
      // Nothing has been recorded.
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Appends an entry. If the disk is full, this waits until there is space. */
  public void add(long index, long subject, long value) {
    try (Appender appender = appender()) {
      appender.add(index, subject, value);
    }
  }

  /** Returns an appender for many entries, which keeps the file open from the first one. */
  public Appender appender() {
    return new Appender(file);
  }

  /** Appends entries without buffering them. Thread-safe. */
  public static final class Appender implements AutoCloseable {
    private final Path file;
    private @Nullable OutputStream out;

    private Appender(Path file) {
      this.file = file;
    }

    /** Appends an entry. If the disk is full, this waits until there is space. */
    public synchronized void add(long index, long subject, long value) {
      try {
        DiskSpace.insist(file, () -> write(entry(index, subject, value)));
      } catch (IOException e) {
        throw FileErrors.writing(file, e);
      }
    }

    private OutputStream write(byte[] entry) throws IOException {
      if (out == null) {
        out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }
      out.write(entry);
      return out;
    }

    @Override
    public synchronized void close() {
      try (OutputStream open = out) {
        out = null;
      } catch (IOException e) {
        throw FileErrors.writing(file, e);
      }
    }
  }

  /** Encodes an entry, for a caller that writes a whole journal. */
  public static byte[] entry(long index, long subject, long value) {
    return ByteBuffer.allocate(ENTRY_BYTES)
        .putLong(index)
        .putLong(subject)
        .putLong(value)
        .putLong(checksum(index, subject, value))
        .array();
  }

  private static long checksum(long index, long subject, long value) {
    return Fingerprint.add(
        Fingerprint.add(Fingerprint.add(Fingerprint.EMPTY, index), subject), value);
  }
}
