package io.gleaner.coordinator.backend.shipment;

import io.gleaner.coordinator.backend.bundle.GlibcRequirement;
import io.gleaner.disk.FileErrors;
import io.gleaner.software.SoftwareFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads what conda and pip have recorded about the packages of an environment. */
final class PackageRecords {
  private static final String WHEEL = ".dist-info/WHEEL";
  private static final Pattern EDITABLE = Pattern.compile("\"editable\": *true");
  private static final Pattern COMPILED = Pattern.compile("(?m)^Tag: (?!.*-any$)");
  private static final Pattern CONDA_GLIBC = Pattern.compile("\"__glibc >=2\\.([0-9]{1,4})");
  private static final Pattern WHEEL_GLIBC = Pattern.compile("manylinux_2_([0-9]{1,4})");

  private PackageRecords() {}

  /** Returns the names of the packages whose source is outside the environment. */
  static List<String> editable(SoftwareFiles files) {
    return endingWith(".dist-info/direct_url.json", files)
        .filter(record -> EDITABLE.matcher(text(record)).find())
        .map(record -> record.name().replaceFirst("(?:.*/)?([^/-]+)-[^/]*/[^/]*", "$1"))
        .toList();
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

  private static Stream<SoftwareFiles.Member> endingWith(String suffix, SoftwareFiles files) {
    return files.members().stream().filter(member -> member.name().endsWith(suffix));
  }

  private static String text(SoftwareFiles.Member record) {
    try {
      return Files.readString(record.source(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw FileErrors.opening(record.source(), e);
    }
  }
}
