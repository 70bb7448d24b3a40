package io.gleaner.coordinator.input;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is produced chunk by chunk. A read waits for at most one chunk that has data, so a
 * slow pipe is never held up. Closing it leaves the underlying stream open.
 */
abstract class ChunkedInput extends InputStream {
  static final int CHUNK_BYTES = 1 << 16;

  private byte[] chunk = {};
  private int position;
  private boolean ended;

  /** Returns the next bytes, which may be none, or null at the end of the stream. */
  abstract byte @Nullable [] nextChunk() throws IOException;

  /** Returns a stream with the same bytes as {@code in}. */
  static ChunkedInput of(InputStream in) {
    byte[] buffer = new byte[CHUNK_BYTES];
    return new ChunkedInput() {
      @Override
      byte @Nullable [] nextChunk() throws IOException {
        int count = in.read(buffer, 0, buffer.length);
        return count < 0 ? null : Arrays.copyOf(buffer, count);
      }
    };
  }

  @Override
  public int read() throws IOException {
    return fill() ? chunk[position++] & 0xFF : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0 || !fill()) {
      return length == 0 ? 0 : -1;
    }
    int count = Math.min(length, chunk.length - position);
    System.arraycopy(chunk, position, target, offset, count);
    position += count;
    return count;
  }

  /** Returns all bytes that have arrived, waiting for at least one, or null at the end. */
  byte @Nullable [] readChunk() throws IOException {
    if (!fill()) {
      return null;
    }
    byte[] rest = position == 0 ? chunk : Arrays.copyOfRange(chunk, position, chunk.length);
    position = chunk.length;
    return rest;
  }

  /** Puts bytes back in front of the stream. */
  void unread(byte[] bytes) {
    byte[] joined = Arrays.copyOf(bytes, bytes.length + chunk.length - position);
    System.arraycopy(chunk, position, joined, bytes.length, chunk.length - position);
    chunk = joined;
    position = 0;
  }

  /** Skips these bytes if the stream continues with them. Stops reading at the first difference. */
  boolean skipPrefix(int... prefix) throws IOException {
    byte[] matched = new byte[prefix.length];
    for (int i = 0; i < prefix.length; i++) {
      if (!fill() || (chunk[position] & 0xFF) != prefix[i]) {
        if (i > 0) {
          unread(Arrays.copyOf(matched, i));
        }
        return false;
      }
      matched[i] = chunk[position++];
    }
    return true;
  }

  private boolean fill() throws IOException {
    // A terminal would deliver more input after its end of file, so the end is read only once.
    while (position == chunk.length && !ended) {
      byte[] next = nextChunk();
      if (next == null) {
        ended = true;
      } else {
        chunk = next;
        position = 0;
      }
    }
    return position < chunk.length;
  }
}
