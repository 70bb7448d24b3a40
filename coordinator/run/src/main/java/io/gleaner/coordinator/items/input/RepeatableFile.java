package io.gleaner.coordinator.items.input;

import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A file of which every reader gets the same bytes, or an error before the first byte that differs.
 * The file is not copied: each block is compared with the checksum from its first reading. Once a
 * reader has reached the end, anything that is appended is ignored. Thread-safe.
 */
final class RepeatableFile {
  private static final int BLOCK_BYTES = 1 << 16;

  private record Block(int length, long checksum) {
    static Block of(byte[] bytes, int length) {
      CRC32C sum = new CRC32C();
      sum.update(bytes, 0, length);
      return new Block(length, sum.getValue());
    }
  }

  private final Path file;
  private final List<Block> blocks = new ArrayList<>();

  RepeatableFile(Path file) {
    this.file = file;
  }

  /**
   * Opens a stream, which throws a configuration error when it reaches a block that has changed.
   */
  InputStream open() {
    return new VerifiedStream(FileItemSource.stream(file));
  }

  /** Checks a block that was just read, and returns the length that it had at first. */
  private synchronized int verify(int index, byte[] bytes, int length) {
    if (index == blocks.size()) {
      blocks.add(Block.of(bytes, length));
    }
    Block first = blocks.get(index);
    if (!first.equals(Block.of(bytes, Math.min(length, first.length())))) {
      throw GleanerException.configuration(
          "%s has changed during the run, which still needs its items. Restore it and repeat the command, or add --update to continue with the new list. Finished items are kept."
              .formatted(file));
    }
    return first.length();
  }

  private final class VerifiedStream extends InputStream {
    private final InputStream in;
    private final byte[] bytes = new byte[BLOCK_BYTES];
    private final ByteBuffer unread = ByteBuffer.wrap(bytes).position(BLOCK_BYTES);
    private int nextBlock;

    VerifiedStream(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      return hasMore() ? Byte.toUnsignedInt(unread.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length > 0 && !hasMore()) {
        return -1;
      }
      int count = Math.min(length, unread.remaining());
      unread.get(target, offset, count);
      return count;
    }

    /** Only a full block has a successor. */
    private boolean hasMore() throws IOException {
      if (unread.position() == BLOCK_BYTES) {
        unread.limit(verify(nextBlock++, bytes, in.readNBytes(bytes, 0, BLOCK_BYTES))).rewind();
      }
      return unread.hasRemaining();
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
