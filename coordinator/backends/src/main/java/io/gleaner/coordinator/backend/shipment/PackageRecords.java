package io.gleaner.coordinator.backend.shipment;

import io.gleaner.coordinator.backend.bundle.GlibcRequirement;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads what conda and pip have recorded about the packages of an environment. */
final class PackageRecords {
  private static final String WHEEL = ".dist-info/WHEEL";
  private static final Pattern LINK = Pattern.compile("\"link\": *(\\{[^}]*})");
  private static final Pattern COMPILED = Pattern.compile("(?m)^Tag: (?!.*-any$)");
  private static final Pattern CONDA_GLIBC = Pattern.compile("\"__glibc >=2\\.([0-9]{1,4})");
  private static final Pattern WHEEL_GLIBC = Pattern.compile("manylinux_2_([0-9]{1,4})");

  private PackageRecords() {}

  /** Returns the conda packages that are no longer in conda's package cache. */
  static List<String> uncached(SoftwareFiles files) {
    return endingWith(".json", files)
        .filter(record -> record.name().matches("conda-meta/[^/]*") && !isCached(record))
        .map(record -> record.name().replaceAll("^conda-meta/|\\.json$", ""))
        .toList();
  }

  private static boolean isCached(SoftwareFiles.Member record) {
    Matcher link = LINK.matcher(text(record));
    Columns fields = Columns.of(link.find() ? Bytes.latin1(link.group(1)) : Bytes.EMPTY);
    int source = fields.names().indexOf("source");
    return source >= 0 && Files.exists(RawPath.of(fields.values().get(source)));
  }

  /** Returns whether any wheel was made for one platform. */
  static boolean hasCompiledWheels(SoftwareFiles files) {
    return endingWith(WHEEL, files).anyMatch(record -> COMPILED.matcher(text(record)).find());
  }

  /** Returns the oldest C library that all packages accept. */
  static GlibcRequirement glibc(SoftwareFiles files) {
    IntStream conda =
        endingWith(".json", files)
            .filter(record -> record.name().startsWith("conda-meta/"))
            .mapToInt(record -> versions(CONDA_GLIBC, record).max().orElse(0));
    // A wheel runs wherever one of its tags fits.
    IntStream wheels =
        endingWith(WHEEL, files).mapToInt(record -> versions(WHEEL_GLIBC, record).min().orElse(0));
    return new GlibcRequirement(IntStream.concat(conda, wheels).max().orElse(0));
  }

  private static IntStream versions(Pattern pattern, SoftwareFiles.Member record) {
    return pattern.matcher(text(record)).results().mapToInt(it -> Integer.parseInt(it.group(1)));
  }

  static Stream<SoftwareFiles.Member> endingWith(String suffix, SoftwareFiles files) {
    return files.members().stream().filter(member -> member.name().endsWith(suffix));
  }

  /** Returns a file's content, with one character for each byte. */
  static String text(SoftwareFiles.Member record) {
    try {
      return Files.readString(record.source(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw FileErrors.opening(record.source(), e);
    }
  }
}
