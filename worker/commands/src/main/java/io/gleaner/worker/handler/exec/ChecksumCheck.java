package io.gleaner.worker.handler.exec;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds checksums that could never be verified, because they name an output's temporary path. */
final class ChecksumCheck {
  private static final int MAX_FILES_READ = 16;
  private static final int MAX_BYTES_READ = 4 << 10;

  /** The names that are worth reading in a folder that may have thousands of files. */
  private static final Pattern LIKELY_NAME =
      Pattern.compile("(?i)sum|md5|sha\\d|blake|b2|crc|hash|digest|manifest");

  /** The lines of sha256sum, of cksum, and of BSD's tools and OpenSSL. */
  private static final Pattern CHECKSUM_LINE =
      Pattern.compile(
          "\\\\?(\\p{XDigit}{16,} [ *]|\\d+ \\d+ ).*|[\\w-]+ ?\\(.*\\) ?= \\p{XDigit}{16,}");

  private ChecksumCheck() {}

  /**
   * Returns why an attempt that has succeeded must fail, if it has written such a checksum.
   *
   * @param output the temporary path of the attempt's output
   * @param printed what the attempt has printed
   * @param others further files that the attempt may have written
   */
  static Optional<String> fault(Bytes output, Bytes printed, List<Path> others) {
    Path written = RawPath.of(output);
    Path folder = written.resolveSibling("");
    String temporary = output.latin1().substring(0, output.latin1().lastIndexOf('/') + 1);
    Optional<String> place =
        hasChecksum(printed, temporary)
            ? Optional.of("the printed checksum")
            : Stream.of(
                    filesIn(folder, file -> hasLikelyName(file) || !file.equals(written)),
                    filesIn(written, ChecksumCheck::hasLikelyName),
                    others)
                .flatMap(List::stream)
                .filter(file -> !file.toString().endsWith(".log"))
                .filter(file -> hasChecksum(beginning(file), temporary))
                .findFirst()
                .map(file -> "the checksum file " + file.getFileName());
    return place.map(it ->
        it
            + " names the temporary path that {output} stands for; write the file's final name instead, or pass the file on standard input, as in sha256sum <{output}");
  }

  private static boolean hasLikelyName(Path file) {
    return LIKELY_NAME.matcher(String.valueOf(file.getFileName())).find();
  }

  private static boolean hasChecksum(Bytes text, String folder) {
    String whole = text.latin1();
    return whole.contains(folder)
        && whole.lines().anyMatch(it -> it.contains(folder) && CHECKSUM_LINE.matcher(it).matches());
  }

  private static List<Path> filesIn(Path folder, Predicate<Path> wanted) {
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(wanted)
          .sorted((a, b) -> Boolean.compare(hasLikelyName(b), hasLikelyName(a)))
          .limit(MAX_FILES_READ)
          .toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of();
    }
  }

  private static Bytes beginning(Path file) {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return Bytes.EMPTY;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Bytes.wrap(in.readNBytes(MAX_BYTES_READ));
    } catch (IOException e) {
      return Bytes.EMPTY;
    }
  }
}
