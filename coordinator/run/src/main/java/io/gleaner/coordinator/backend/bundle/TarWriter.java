package io.gleaner.coordinator.backend.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Writes regular files as a compressed tar archive that GNU tar, BSD tar and BusyBox can read. */
final class TarWriter extends GZIPOutputStream {
  private static final int BLOCK = 512;
  private static final int BUFFER_BYTES = 64 * 1024;

  // The offsets of the fields in a header. The name comes first.
  private static final int MODE = 100;
  private static final int OWNER = 108;
  private static final int GROUP = 116;
  private static final int SIZE = 124;
  private static final int TIME = 136;
  private static final int CHECKSUM = 148;
  private static final int TYPE = 156;
  private static final int MAGIC = 257;

  private static final char REGULAR_FILE = '0';

  /** The type of an entry whose content is the name of the next entry. */
  private static final char LONG_NAME = 'L';

  /** The start of 2026. A fixed time makes equal bundles give equal archives. */
  private static final long MODIFIED_SECONDS = 1_767_225_600;

  private boolean closed;

  TarWriter(OutputStream out) throws IOException {
    super(out, BUFFER_BYTES);
  }

  void add(Bundle.Entry entry) throws IOException {
    // Jars are compressed already.
    def.setLevel(entry.name().endsWith(".jar") ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
    byte[] name = entry.name().getBytes(UTF_8);
    if (name.length >= MODE) {
      writeHeader("././@LongLink".getBytes(UTF_8), LONG_NAME, false, name.length + 1);
      write(Arrays.copyOf(name, name.length + 1));
      pad(name.length + 1);
    }
    long size = Files.size(entry.source());
    writeHeader(name, REGULAR_FILE, entry.executable(), size);
    try (InputStream content = Files.newInputStream(entry.source())) {
      if (content.transferTo(this) != size) {
        throw new IOException(entry.source() + " changed while it was being read");
      }
    }
    pad(size);
  }

  private void writeHeader(byte[] name, char type, boolean executable, long size)
      throws IOException {
    byte[] header = new byte[BLOCK];
    System.arraycopy(name, 0, header, 0, Math.min(name.length, MODE - 1));
    put(header, MODE, executable ? "0000755" : "0000644");
    put(header, OWNER, "0000000");
    put(header, GROUP, "0000000");
    put(header, SIZE, "%011o".formatted(size));
    put(header, TIME, "%011o".formatted(MODIFIED_SECONDS));
    put(header, CHECKSUM, " ".repeat(TYPE - CHECKSUM));
    put(header, TYPE, String.valueOf(type));
    put(header, MAGIC, "ustar  ");
    int sum = 0;
    for (byte each : header) {
      sum += Byte.toUnsignedInt(each);
    }
    put(header, CHECKSUM, "%06o\0".formatted(sum));
    write(header);
  }

  private static void put(byte[] header, int offset, String text) {
    System.arraycopy(text.getBytes(UTF_8), 0, header, offset, text.length());
  }

  private void pad(long size) throws IOException {
    write(new byte[Math.floorMod(-size, BLOCK)]);
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      try {
        // Two empty blocks end an archive.
        write(new byte[2 * BLOCK]);
      } finally {
        super.close();
      }
    }
  }
}
