package io.gleaner.coordinator.input;

import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream at a delimiter. It waits for no more than the next record and holds only that
 * one. A last record counts even without its delimiter.
 */
final class ItemReader implements Records {
  // How far past the limit an item is measured, for a message that says which limit would do.
  private static final long MEASURED_PAST_LIMIT = 64L << 20;

  private final InputStream in;
  private final String name;
  private final byte[] delimiter;
  private final int maxItemBytes;
  private final byte[] buffer = new byte[ChunkedInput.CHUNK_BYTES];
  private int at;
  private int limit;
  private boolean ended;
  private byte[] pending = new byte[256];
  private int pendingSize;
  private long number;

  /** Reads from a stream, which it leaves open. Messages refer to the stream by {@code name}. */
  ItemReader(InputStream in, String name, Bytes delimiter, int maxItemBytes) {
    this.in = in;
    this.name = name;
    this.delimiter = delimiter.array();
    this.maxItemBytes = maxItemBytes;
  }

  @Override
  public @Nullable Bytes next() {
    try {
      return read();
    } catch (IOException e) {
      throw FileErrors.reading(name, e);
    }
  }

  @Override
  public long number() {
    return number;
  }

  /** Returns false if the last record was ended by the end of the stream. */
  boolean wasDelimited() {
    return !ended;
  }

  private @Nullable Bytes read() throws IOException {
    pendingSize = 0;
    // A terminal would deliver more input after its end of file, so the end is read only once.
    while (!ended) {
      int end = findLastByteOfDelimiter();
      boolean found = end < limit;
      append(found ? end + 1 : end);
      if (found && endsWithDelimiter()) {
        return take(pendingSize - delimiter.length);
      }
      if (pendingSize >= maxItemBytes + delimiter.length) {
        throw measureTooLong();
      }
      ended = at == limit && !fill();
    }
    return pendingSize == 0 ? null : take(pendingSize);
  }

  private int findLastByteOfDelimiter() {
    byte last = delimiter[delimiter.length - 1];
    int end = at;
    while (end < limit && buffer[end] != last) {
      end++;
    }
    return end;
  }

  private void append(int end) {
    int size = pendingSize + end - at;
    if (size > pending.length) {
      pending = Arrays.copyOf(pending, Math.max(size, 2 * pending.length));
    }
    System.arraycopy(buffer, at, pending, pendingSize, end - at);
    pendingSize = size;
    at = end;
  }

  private boolean endsWithDelimiter() {
    int from = pendingSize - delimiter.length;
    return from >= 0 && Arrays.equals(pending, from, pendingSize, delimiter, 0, delimiter.length);
  }

  private Bytes take(int size) {
    if (size > maxItemBytes) {
      throw tooLong(Integer.toString(size));
    }
    number++;
    return Bytes.wrap(Arrays.copyOf(pending, size));
  }

  private boolean fill() throws IOException {
    int count = in.read(buffer);
    at = 0;
    limit = Math.max(0, count);
    return count >= 0;
  }

  /** Reads on to the end of the record, within reason, and keeps none of it. */
  private GleanerException measureTooLong() throws IOException {
    long size = pendingSize;
    boolean exact = false;
    while (delimiter.length == 1 && !exact && size <= maxItemBytes + MEASURED_PAST_LIMIT) {
      int end = findLastByteOfDelimiter();
      size += end - at;
      exact = end < limit || !fill();
    }
    return tooLong(exact ? Long.toString(size) : "more than " + (size - delimiter.length));
  }

  private GleanerException tooLong(String size) {
    ended = true;
    boolean lines = Arrays.equals(delimiter, new byte[] {'\n'});
    boolean nul = Arrays.equals(delimiter, new byte[] {0});
    String hint = nul ? " Is the input really separated by NUL bytes?" : "";
    return GleanerException.configuration(
        ("%s %s of %s has %s bytes; the limit is %s. Raise it with --max-item, or give the item as"
                + " the name of a file.%s")
            .formatted(lines ? "Line" : "Record", number + 1, name, size, maxItemBytes, hint));
  }
}
