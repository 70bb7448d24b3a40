package io.gleaner.coordinator.items.order;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Reads numbers and bytes from a file through a small buffer. Several readers may share a channel,
 * because each has its own position.
 */
final class RecordReader {
  private final FileChannel channel;
  private final ByteBuffer buffer = ByteBuffer.allocate(8 << 10).limit(0);

  /** The offset in the file of the buffer's first byte. */
  private long start;

  RecordReader(FileChannel channel, long offset) {
    this.channel = channel;
    this.start = offset;
  }

  /** Moves to an offset in the file. */
  void seek(long offset) {
    if (offset >= start && offset <= start + buffer.limit()) {
      buffer.position((int) (offset - start));
    } else {
      start = offset;
      buffer.limit(0);
    }
  }

  /** Returns the next bytes, or throws if the file ends before them. */
  ByteBuffer read(int count) throws IOException {
    if (count < 0 || (count > buffer.capacity() && count > channel.size() - start)) {
      throw damaged();
    }
    ByteBuffer bytes = ByteBuffer.allocate(count);
    for (int at = 0; at < count; ) {
      if (!buffer.hasRemaining()) {
        refill();
      }
      int piece = Math.min(count - at, buffer.remaining());
      buffer.get(bytes.array(), at, piece);
      at += piece;
    }
    return bytes;
  }

  private void refill() throws IOException {
    start += buffer.limit();
    int count = channel.read(buffer.clear(), start);
    buffer.flip();
    if (count < 0) {
      throw damaged();
    }
  }

  static IOException damaged() {
    return new IOException("it is damaged. Remove it to have the items sorted again");
  }
}
