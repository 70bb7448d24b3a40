package io.gleaner.disk;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Standard output, which waits while its disk is full. */
public final class WaitingOutput extends FileOutputStream {
  /** Java copies what it writes, and keeps the room for that. */
  private static final int PIECE_BYTES = 1 << 16;

  /** On a device, as /dev/full is, nobody can make room. */
  private final boolean device = new File("/dev/fd/1").exists() && !new File("/dev/fd/1").isFile();

  /** Writes to that of this process. */
  public WaitingOutput() {
    super(FileDescriptor.out);
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b});
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    write(bytes, 0, bytes.length);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    int end = from + count;
    for (int at = from; at < end; ) {
      ByteBuffer piece = ByteBuffer.wrap(bytes, at, Math.min(PIECE_BYTES, end - at));
      // Unlike the stream, the channel says how much it has written when it fails in the middle.
      DiskSpace.Write<Integer> write = () -> getChannel().write(piece);
      at += device ? write.write() : DiskSpace.insist("standard output", write);
    }
  }
}
