package io.gleaner.coordinator.job.upgrade;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the binary files of release 0.1.0-SNAPSHOT (2026-11-28). Such a file has a title line and
 * then frames. A frame is the length of its body (4 bytes), its kind (1 byte), the CRC-32C of these
 * and the body (4 bytes), and the body. The first incomplete or damaged frame ends the file.
 */
final class FrameReader implements Closeable {
  private static final int CHECKED_HEADER_BYTES = 5;
  private static final int HEADER_BYTES = 9;

  private final InputStream in;

  private FrameReader(InputStream in) {
    this.in = in;
  }

  /** Opens a file; returns null if it does not exist or has another title. */
  static @Nullable FrameReader open(Path file, String title) throws IOException {
    byte[] expected = (title + "\n").getBytes(US_ASCII);
    InputStream in;
    try {
      in = new BufferedInputStream(Files.newInputStream(file));
    } catch (NoSuchFileException e) {
      return null;
    }
    FrameReader reader = null;
    try {
      if (Arrays.equals(in.readNBytes(expected.length), expected)) {
        reader = new FrameReader(in);
      }
      return reader;
    } finally {
      if (reader == null) {
        in.close();
      }
    }
  }

  /** Returns the next frame, or null at the end. */
  @Nullable Frame next() throws IOException {
    byte[] header = in.readNBytes(HEADER_BYTES);
    if (header.length < HEADER_BYTES) {
      return null;
    }
    ByteBuffer fields = ByteBuffer.wrap(header);
    int length = fields.getInt();
    char kind = (char) fields.get();
    byte[] body = in.readNBytes(Math.max(0, length));
    CRC32C checksum = new CRC32C();
    checksum.update(header, 0, CHECKED_HEADER_BYTES);
    checksum.update(body);
    boolean intact = body.length == length && (int) checksum.getValue() == fields.getInt();
    return intact ? new Frame(kind, ByteBuffer.wrap(body)) : null;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  record Frame(char kind, ByteBuffer body) {}
}
