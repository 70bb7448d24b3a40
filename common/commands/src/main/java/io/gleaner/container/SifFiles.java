package io.gleaner.container;

import io.gleaner.disk.TextDigest;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Identifies the content of Apptainer's image files. */
final class SifFiles {
  /** The header of a SIF file has a unique id, the time of the last change and all offsets. */
  private static final int HEADER_BYTES = 64 << 10;

  private static final int MAX_CONFIGURATION_BYTES = 1 << 20;

  private SifFiles() {}

  /** Returns a digest that all copies of a file share, without reading gigabytes. */
  static String digest(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return TextDigest.of(
          Bytes.wrap(in.readNBytes(HEADER_BYTES)).latin1(), Long.toString(Files.size(file)));
    }
  }

  /**
   * Returns the digest of a file that has just been pulled. Each conversion gives another file, so
   * this prefers the name of the image's configuration, which Docker and Podman show as its id.
   *
   * @param downloads the engine's cache, which only this pull has used
   */
  static String digestOfPull(Path file, Path downloads) throws IOException {
    try (Stream<Path> all = Files.walk(downloads)) {
      for (Path blob : all.filter(Files::isRegularFile).toList()) {
        String name = String.valueOf(blob.getFileName());
        if (name.matches("[0-9a-f]{64}") && Files.size(blob) < MAX_CONFIGURATION_BYTES) {
          String text = Bytes.wrap(Files.readAllBytes(blob)).latin1();
          if (text.startsWith("{") && text.contains("\"diff_ids\"")) {
            return name;
          }
        }
      }
    }
    return digest(file);
  }
}
