package io.gleaner.coordinator.backend.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Writes files as a compressed tar archive that GNU tar, BSD tar and BusyBox can read. */
public final class TarWriter extends GZIPOutputStream {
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
  private static final int TARGET = 157;
  private static final int MAGIC = 257;

  private static final char REGULAR_FILE = '0';
  private static final char LINK = '2';
  private static final char FOLDER = '5';

  /** The type of an entry whose content is the name of the next entry. */
  private static final char LONG_NAME = 'L';

  /** The type of an entry whose content is the target of the next link. */
  private static final char LONG_TARGET = 'K';

  private static final Pattern COMPRESSED = Pattern.compile("\\.(jar|whl|sif|gz|zip)$");

  /** The start of 2026. A fixed time makes equal bundles give equal archives. */
  private static final long MODIFIED_SECONDS = 1_767_225_600;

  private boolean closed;

  /** Begins an archive. */
  public TarWriter(OutputStream out) throws IOException {
    super(out, BUFFER_BYTES);
  }

  /** Adds a folder without its content. */
  public void addFolder(String name) throws IOException {
    writeHeader(name + "/", "", FOLDER, true, 0);
  }

  /** Adds a symbolic link. */
  public void addLink(String name, String target) throws IOException {
    writeHeader(name, target, LINK, true, 0);
  }

  /** Adds a regular file. */
  public void add(Bundle.Entry entry) throws IOException {
    def.setLevel(
        COMPRESSED.matcher(entry.name()).find() ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
    long size = Files.size(entry.source());
    writeHeader(entry.name(), "", REGULAR_FILE, entry.executable(), size);
    try (InputStream content = Files.newInputStream(entry.source())) {
      if (content.transferTo(this) != size) {
        throw new IOException(entry.source() + " changed while it was being read");
      }
    }
    pad(size);
  }

  /** Puts a path into a header, and writes an entry of its own for it if it does not fit. */
  private void putPath(byte[] header, int offset, String path, char typeIfLong) throws IOException {
    byte[] bytes = path.getBytes(UTF_8);
    System.arraycopy(bytes, 0, header, offset, Math.min(bytes.length, MODE - 1));
    if (bytes.length >= MODE) {
      writeHeader("././@LongLink", "", typeIfLong, false, bytes.length + 1);
      write(Arrays.copyOf(bytes, bytes.length + 1));
      pad(bytes.length + 1);
    }
  }

  private void writeHeader(String name, String target, char type, boolean executable, long size)
      throws IOException {
    byte[] header = new byte[BLOCK];
    putPath(header, TARGET, target, LONG_TARGET);
    putPath(header, 0, name, LONG_NAME);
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
