package io.gleaner.coordinator.backend.ssh;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/**
 * Sends an archive to the function {@code receive} of bootstrap.sh. The host asks for each piece,
 * so that both ends notice when the other is gone. An empty piece ends the archive.
 */
final class ArchiveUpload extends OutputStream {
  private static final int PIECE_BYTES = 2 * 1024 * 1024;

  private final SshProcess ssh;
  private final Duration timeout;
  private final ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);

  /** Creates an upload that kills ssh if one piece takes longer than the timeout. */
  ArchiveUpload(SshProcess ssh, Duration timeout) {
    this.ssh = ssh;
    this.timeout = timeout;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int count = Math.min(length - done, piece.remaining());
      piece.put(bytes, offset + done, count);
      done += count;
      if (!piece.hasRemaining()) {
        sendPiece();
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (piece.position() > 0) {
      sendPiece();
    }
    sendPiece();
  }

  private void sendPiece() throws Abandoned {
    ssh.expectProgressWithin(timeout);
    if (ssh.nextMessage().filter("more"::equals).isEmpty()) {
      throw new Abandoned();
    }
    ssh.send(
        String.format(Locale.ROOT, "%09d", piece.position()).getBytes(StandardCharsets.US_ASCII));
    ssh.send(Arrays.copyOf(piece.array(), piece.position()));
    piece.clear();
  }

  /** Thrown when the host has stopped asking for pieces. */
  static final class Abandoned extends IOException {
    private static final long serialVersionUID = 1L;
  }
}
