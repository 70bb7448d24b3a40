package io.gleaner.coordinator.backend.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.disk.FileErrors;
import io.gleaner.jvm.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Files of this machine that are to be unpacked into one folder on another machine.
 *
 * @param hash 16 hexadecimal digits that identify the names, modes and contents of the files
 * @param entries the files, sorted by name
 */
public record Bundle(String hash, List<Entry> entries) {
  private static final int HASH_BYTES = 8;

  /**
   * One file of a bundle.
   *
   * @param name its relative path in the bundle, with slashes
   * @param source where it is on this machine; a symbolic link stands for its target
   */
  public record Entry(String name, Path source, boolean executable) {}

  /** Reads the files to compute their hash. */
  public static Bundle of(List<Entry> files) {
    List<Entry> sorted = files.stream().sorted(Comparator.comparing(Entry::name)).toList();
    MessageDigest digest = Sha256.newDigest();
    sorted.forEach(entry -> digest.update(fingerprint(entry).getBytes(UTF_8)));
    return new Bundle(HexFormat.of().formatHex(digest.digest(), 0, HASH_BYTES), sorted);
  }

  /** Writes the files as a tar archive that is compressed with gzip, and closes the stream. */
  public void writeArchive(OutputStream out) throws IOException {
    try (TarWriter tar = new TarWriter(out)) {
      for (Entry entry : entries) {
        tar.add(entry);
      }
    }
  }

  /** Lists a file, or all files below a folder, under {@code name}. Broken links are left out. */
  static List<Entry> list(Path source, String name) {
    try (Stream<Path> files = Files.walk(source, FileVisitOption.FOLLOW_LINKS)) {
      return files
          .filter(Files::isRegularFile)
          .map(file ->
              new Entry(
                  Path.of(name).resolve(source.relativize(file)).toString(),
                  file,
                  Files.isExecutable(file)))
          .toList();
    } catch (IOException e) {
      throw FileErrors.reading(source, e);
    }
  }

  /**
   * Describes a file by two different checksums. They need only tell versions apart, and every run
   * computes them: for a Java runtime, SHA-256 would take about a second.
   */
  private static String fingerprint(Entry entry) {
    CRC32 first = new CRC32();
    CRC32C second = new CRC32C();
    try (InputStream file = Files.newInputStream(entry.source());
        InputStream in = new CheckedInputStream(new CheckedInputStream(file, first), second)) {
      long size = in.transferTo(OutputStream.nullOutputStream());
      return "%s\0%s %s %s %s\0"
          .formatted(entry.name(), entry.executable(), size, first.getValue(), second.getValue());
    } catch (IOException e) {
      throw FileErrors.reading(entry.source(), e);
    }
  }
}
