package io.gleaner.coordinator.output;

import io.gleaner.disk.FileErrors;
import io.gleaner.ledger.ItemResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.Checksum;

/** Reads the output of a collected result, whatever its size. */
public final class ResultOutput {
  private static final String ADVICE = ". Delete it, and gleaner run --refresh runs its item again";

  private ResultOutput() {}

  /**
   * Opens a result's output. Throws a permanent error if it is kept in a file that has been removed
   * or has changed its size. The stream throws at its end if the file fails its checksum.
   */
  public static InputStream open(ItemResult result) {
    if (!result.large().isThere()) {
      return new ByteArrayInputStream(result.output().array());
    }
    Path file = Path.of(result.large().name());
    try {
      long size = Files.size(file);
      if (size != result.large().size()) {
        throw new IOException(
            "it has %s bytes, but the item wrote %s%s"
                .formatted(size, result.large().size(), ADVICE));
      }
      InputStream in = Files.newInputStream(file);
      return storedChecksum(file).<InputStream>map(it -> new Checked(in, it)).orElse(in);
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Returns whether a result has a large output whose file is gone or has another size. */
  public static boolean isLost(ItemResult result) {
    return result.large().isThere()
        && Path.of(result.large().name()).toFile().length() != result.large().size();
  }

  /** Returns the file that has the CRC-32C of a large output in one of Gleaner's own folders. */
  public static Path checksumFile(Path output) {
    return output.resolveSibling(output.getFileName() + ".crc32c");
  }

  /**
   * Returns the stored text, which no output matches if it is damaged. Earlier releases stored
   * none.
   */
  public static Optional<String> storedChecksum(Path output) throws IOException {
    try {
      return Optional.of(Files.readString(checksumFile(output), StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Reads a file, and returns its checksum. */
  public static String checksumOf(Path file) throws IOException {
    try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      return text(in.getChecksum());
    }
  }

  /** Reads a result's large output, and throws a permanent error if it is damaged. */
  public static void verify(ItemResult result) {
    try (InputStream in = open(result)) {
      if (in instanceof Checked) {
        in.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException e) {
      throw FileErrors.reading(result.large().name(), e);
    }
  }

  private static String text(Checksum checksum) {
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  private static final class Checked extends CheckedInputStream {
    private final String expected;

    Checked(InputStream in, String expected) {
      super(in, new CRC32C());
      this.expected = expected;
    }

    @Override
    public int read() throws IOException {
      return checkAtEnd(super.read());
    }

    @Override
    public int read(byte[] bytes, int from, int count) throws IOException {
      return checkAtEnd(super.read(bytes, from, count));
    }

    private int checkAtEnd(int read) throws IOException {
      if (read < 0 && !text(getChecksum()).equals(expected)) {
        throw new IOException("it fails its checksum" + ADVICE);
      }
      return read;
    }
  }
}
