package io.gleaner.prepare;

import io.gleaner.disk.TreeVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Converts the copies that releases up to 0.3.0 have left in a {@link HostCache}. */
final class HostCacheUpgrade {
  private HostCacheUpgrade() {}

  /** Adds the marker to a copy of those releases, which has exactly three entries and no marker. */
  static void markOldCopy(Path copy, String marker) throws IOException {
    if (String.valueOf(copy.getFileName()).matches(".*\\.copy-[0-9a-f]{8}")
        && Files.isDirectory(copy, LinkOption.NOFOLLOW_LINKS)
        && TreeVersion.entries(copy)
            .equals(Stream.of("files", "sample", "used").map(copy::resolve).toList())) {
      Files.write(copy.resolve(marker), new byte[0]);
    }
  }
}
