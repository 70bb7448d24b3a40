package io.gleaner.coordinator.input;

import io.gleaner.failure.Advice;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of which every reader gets the same bytes, or an error before the first byte that differs.
 * The file is not copied: each block is compared with the checksum from its first reading. Once a
 * reader has reached the end, anything that is appended is ignored. Thread-safe.
 */
final class RepeatableFile {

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
      return length;
    }
    Block first = blocks.get(index);
    if (!first.equals(Block.of(bytes, Math.min(length, first.length())))) {
      throw GleanerException.configuration(
          Advice.of(
              "%s has changed during the run, which still needs its items. Restore it and repeat the command, or %s to continue with the new list. Finished items are kept.",
              file, Remedy.ACCEPT_LIST));
    }
    return first.length();
  }

  private final class VerifiedStream extends ChunkedInput {
    private final InputStream in;
    private final byte[] bytes = new byte[CHUNK_BYTES];
    private int nextBlock;
    private boolean hasMore = true;

    VerifiedStream(InputStream in) {
      this.in = in;
    }

    @Override
    byte @Nullable [] nextChunk() throws IOException {
      if (!hasMore) {
        return null;
      }
      int length = verify(nextBlock++, bytes, in.readNBytes(bytes, 0, CHUNK_BYTES));
      hasMore = length == CHUNK_BYTES;
      return Arrays.copyOf(bytes, length);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
