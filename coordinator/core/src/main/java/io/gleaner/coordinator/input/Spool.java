package io.gleaner.coordinator.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file that makes a pipe's items readable more than once. Each item is written before it is
 * handed on, so a kill loses none; only {@link #bufferedItems} leaves that to the caller. Once the
 * end of the input is recorded, a resumed run needs no input. Before that, the input must be given
 * again, and must begin with the recorded items.
 *
 * <p>Each line holds a checksum and one item in base64, and the last line holds the total and the
 * digest. A damaged line, and everything after it, is removed when the spool is opened. The class
 * is thread-safe, but only one cursor at a time may read new items from the input.
 */
public final class Spool implements ItemSource {
  private static final byte[] TITLE = "gleaner-spool 2".getBytes(ISO_8859_1);
  private static final byte[] NEWLINE = {'\n'};
  private static final int CHECKSUM_DIGITS = 8;
  private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(ISO_8859_1);

  /** Marks the last line, after its checksum. No base64 text begins with this character. */
  private static final String END = "=";

  private static final int LONGEST_END = 100;

  /**
   * The file, and the lock for writing it. Unlike the spool's lock, it is not held while waiting
   * for input.
   */
  private final AppendChannel lines;

  private final ItemDigest digest = new ItemDigest();
  private @Nullable ItemCursor input;
  private SpoolCursor repeated;
  private volatile boolean mayGrow;

  /** The length of the file before the input's first new item, or -1 if it has had none. */
  private long lengthBeforeInput = -1;

  /** The last line that the file had then, or null if it was not complete. */
  private byte @Nullable [] endBeforeInput;

  private volatile long count;
  private volatile boolean complete;

  /** Whether the input has been read to its end. */
  private volatile boolean ended;

  /**
   * How many items may be read from the file. While an input is compared, these are only the ones
   * that it has repeated.
   */
  private volatile long taken;

  /** Opens or creates a spool, and reads it; throws if it is none, or in use by another run. */
  public Spool(Path file) {
    lines = new AppendChannel(file);
    try {
      replay(lines.lines(0));
    } catch (RuntimeException e) {
      lines.close();
      throw e;
    }
    taken = count;
    repeated = new SpoolCursor();
  }

  private void replay(LineReader reader) {
    boolean titled = reader.next();
    if (titled ? !Arrays.equals(reader.line(), TITLE) : !reader.isTorn(TITLE)) {
      throw GleanerException.configuration(
          lines.path() + " was not written by this version of Gleaner. Move it away.");
    }
    if (!titled) {
      // The previous run was killed during its first write.
      lines.truncate(0);
      lines.append(TITLE, NEWLINE);
      lines.flush();
      return;
    }
    long end = reader.end();
    while (!complete && reader.next() && note(reader.line())) {
      end = reader.end();
    }
    lines.truncate(end);
  }

  /** Processes a line of the file, and returns false if it is damaged. */
  private boolean note(byte[] line) {
    String content = content(line);
    if (content == null || content.startsWith(END)) {
      complete = summary().equals(content);
      return complete;
    }
    add(item(line));
    return true;
  }

  /** Returns whether a spool file is complete, by reading only its last bytes. */
  public static boolean hasEnd(Path file) {
    try (FileChannel channel = FileChannel.open(file)) {
      LineReader reader = new LineReader(file, channel, Math.max(0, channel.size() - LONGEST_END));
      String last = null;
      while (reader.next()) {
        last = content(reader.line());
      }
      return last != null && last.startsWith(END);
    } catch (IOException | GleanerException e) {
      return false;
    }
  }

  /**
   * Shows a spool's items until {@code wantsMore} returns false or the file cannot be read further.
   * Call it before this process opens the spool, whose lock it would release.
   */
  public static void peek(Path file, Predicate<Bytes> wantsMore) {
    try (FileChannel channel = FileChannel.open(file)) {
      LineReader reader = new LineReader(file, channel, TITLE.length + 1);
      while (reader.next()) {
        String content = content(reader.line());
        if (content == null || content.startsWith(END) || !wantsMore.test(item(reader.line()))) {
          return;
        }
      }
    } catch (IOException | GleanerException e) {
      // The run reports it when it opens the spool.
    }
  }

  private static byte[] line(String content) {
    return line(content.getBytes(ISO_8859_1));
  }

  private static byte[] line(byte[] content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content, 0, content.length);
    byte[] line = new byte[CHECKSUM_DIGITS + content.length];
    int rest = (int) checksum.getValue();
    for (int at = CHECKSUM_DIGITS - 1; at >= 0; at--, rest >>>= 4) {
      line[at] = HEX_DIGITS[rest & 0xf];
    }
    System.arraycopy(content, 0, line, CHECKSUM_DIGITS, content.length);
    return line;
  }

  /** Returns a line's content after its checksum, or null if the checksum does not match. */
  private static @Nullable String content(byte[] line) {
    int from = Math.min(CHECKSUM_DIGITS, line.length);
    String content = new String(line, from, line.length - from, ISO_8859_1);
    return Arrays.equals(line, line(content)) ? content : null;
  }

  private static Bytes item(byte[] line) {
    byte[] content = Arrays.copyOfRange(line, CHECKSUM_DIGITS, line.length);
    return Bytes.wrap(Base64.getDecoder().decode(content));
  }

  private void add(Bytes item) {
    digest.add(item);
    count = digest.count();
  }

  /** Returns the content of the last line for the items so far. */
  private String summary() {
    return END + count + " " + digest.hex();
  }

  /** Returns whether the end of the input is recorded, so that the input is no longer needed. */
  public boolean complete() {
    return complete;
  }

  /** Forgets that the input has ended, so that {@link #record} accepts a longer one. */
  public void removeEnd() {
    if (complete) {
      synchronized (lines) {
        lines.truncate(lines.length() - line(summary()).length - NEWLINE.length);
      }
      complete = false;
    }
  }

  /** Lets the input go on after the items of a complete spool. It may still be empty instead. */
  public void allowMoreItems() {
    mayGrow = true;
  }

  @Override
  public void reject() {
    synchronized (lines) {
      if (lengthBeforeInput >= 0) {
        lines.flush();
        lines.truncate(lengthBeforeInput);
        if (endBeforeInput != null) {
          lines.append(endBeforeInput, NEWLINE);
        }
        lines.sync();
      }
    }
  }

  /** Returns how many items are in the file. */
  public long count() {
    return count;
  }

  @Override
  public OptionalLong total() {
    return complete && (ended || !mayGrow) ? OptionalLong.of(count) : OptionalLong.empty();
  }

  /**
   * Records the items of an input as they are read, and closes the input with the spool. The input
   * must repeat what an earlier run recorded, or cursors throw a configuration error. If the spool
   * is complete, the input may be empty.
   */
  public Spool record(ItemCursor from) {
    input = from;
    repeated = new SpoolCursor();
    taken = 0;
    return this;
  }

  @Override
  public ItemCursor items() {
    ItemCursor buffered = bufferedItems();
    return () -> {
      WorkItem item = buffered.next();
      flush();
      return item;
    };
  }

  @Override
  public ItemCursor bufferedItems() {
    return new SpoolCursor();
  }

  @Override
  public void flush() {
    synchronized (lines) {
      lines.flush();
    }
  }

  /** Reads the input's next item, and either compares it with the recorded one or records it. */
  private synchronized @Nullable WorkItem read(ItemCursor from) {
    WorkItem item = from.next();
    if (item == null) {
      end();
      return null;
    }
    if (taken < count) {
      Bytes before = repeated.kept().body();
      if (!before.equals(item.body())) {
        throw new OtherInputException(
            "item %s was \"%s\", and now it is \"%s\".".formatted(taken + 1, before, item.body()));
      }
    } else if (complete && !mayGrow) {
      throw new OtherInputException("it has more than the " + count + " items of the first run.");
    } else {
      byte[] line = line(Base64.getEncoder().encode(item.body().array()));
      synchronized (lines) {
        if (lengthBeforeInput < 0) {
          endBeforeInput = complete ? line(summary()) : null;
          removeEnd();
          lengthBeforeInput = lines.length();
        }
        lines.append(line, NEWLINE);
      }
      add(item.body());
    }
    taken++;
    return item;
  }

  private void end() {
    if (complete && taken == 0) {
      taken = count;
    }
    if (taken < count) {
      throw new OtherInputException(
          "it ends after " + taken + " items; there were " + count + " before.");
    }
    if (!complete) {
      synchronized (lines) {
        lines.append(line(summary()), NEWLINE);
        lines.sync();
      }
      complete = true;
    }
    ended = true;
  }

  /** Syncs the recorded items to the disk, so that they survive a power cut. */
  @Override
  public void sync() {
    synchronized (lines) {
      lines.sync();
    }
  }

  @Override
  public void close() {
    try {
      if (input != null) {
        input.close();
      }
    } finally {
      synchronized (lines) {
        lines.close();
      }
    }
  }

  /** Reads recorded items from the file, and further ones from the input. */
  private final class SpoolCursor implements ItemCursor {
    private LineReader file = lines.lines(TITLE.length + 1);
    private long next;

    @Override
    public @Nullable WorkItem next() {
      if (next == taken && input != null) {
        WorkItem item = read(input);
        if (item != null) {
          next = taken;
          return item;
        }
      }
      return next < taken ? kept() : null;
    }

    WorkItem kept() {
      if (!file.next()) {
        // Another cursor has appended lines since this reader reached the end of the file.
        flush();
        file = lines.lines(file.offset());
        if (!file.next()) {
          String why = "item " + (next + 1) + " is damaged";
          throw FileErrors.reading(lines.path(), new IOException(why));
        }
      }
      return new WorkItem(next++, item(file.line()));
    }
  }
}
