package io.gleaner.coordinator.results.collect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.gleaner.disk.Copies;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps files that outputs replace, each under its own name in a hidden folder beside it. A list in
 * the state folder lets a later collector find them. It is not synced, because a missing line only
 * leaves a file in its hidden folder.
 */
final class ReplacedFiles {
  private static final String FOLDER = ".gleaner-replaced-";
  private static final Pattern LINE = Pattern.compile("(\\w+) (-?[0-9]{1,19}) (\\S+) (\\S*) \\.");

  private final Path list;
  private final String ownMark;

  /**
   * A file that is kept.
   *
   * @param mark tells the hidden folders of different Jobs apart
   * @param replacement the version of the file that has taken its place
   * @param writer the item whose file that is
   */
  record Kept(String mark, long replacement, Path original, Bytes writer) {
    Path folder() {
      return original.resolveSibling(FOLDER + mark);
    }

    Path copy() {
      return folder().resolve(Objects.requireNonNull(original.getFileName()));
    }

    /** Begins with a line break, so that it does not continue a line that a crash has cut off. */
    private String line() {
      return "\n"
          + mark
          + " "
          + replacement
          + " "
          + encode(RawPath.name(original))
          + " "
          + encode(writer)
          + " .";
    }
  }

  ReplacedFiles(Path list, String uid) {
    this.list = list;
    this.ownMark = Long.toHexString(Fingerprint.of(Bytes.utf8(uid)));
  }

  /** Keeps the file at {@code to}, which {@code from} is about to replace, unless one is kept. */
  void keep(Path from, Path to, Bytes writer) throws IOException {
    Kept kept = new Kept(ownMark, TreeVersion.of(from), to.toAbsolutePath(), writer);
    if (Files.exists(kept.copy(), NOFOLLOW_LINKS)) {
      return;
    }
    DiskSpace.insist(list, () -> Files.writeString(list, kept.line(), CREATE, APPEND));
    DiskSpace.insist(to, () -> linkOrCopy(kept));
  }

  /** Leaves the original in place, because a worker may be about to read it. */
  private static Path linkOrCopy(Kept kept) throws IOException {
    Files.createDirectories(kept.folder());
    try {
      return Files.createLink(kept.copy(), kept.original);
    } catch (FileSystemException noLinks) {
      return Files.copy(kept.original, kept.copy(), NOFOLLOW_LINKS, COPY_ATTRIBUTES);
    }
  }

  /** Returns the files that are still kept. */
  List<Kept> read() {
    try {
      return Files.exists(list)
          ? Files.readString(list, ISO_8859_1)
              .lines()
              .flatMap(ReplacedFiles::parse)
              .distinct()
              .filter(it -> Files.exists(it.copy(), NOFOLLOW_LINKS))
              .toList()
          : List.of();
    } catch (IOException e) {
      throw FileErrors.reading(list, e);
    }
  }

  /** Puts a file back. Its replacement is set aside if someone has changed it since. */
  void restore(Kept kept) {
    try {
      if (!Files.exists(kept.copy(), NOFOLLOW_LINKS)) {
        return;
      }
      Optional<OwnPath> unchanged = OwnPath.ifUnchanged(kept.original, kept.replacement);
      if (unchanged.isPresent()) {
        unchanged.get().delete();
      } else if (Files.exists(kept.original, NOFOLLOW_LINKS)) {
        new Copies(kept.original).moveAsideVisibly();
      }
      OwnPath.renameToFreeName(kept.copy(), kept.original);
      OwnPath.deleteIfEmptyFolder(kept.folder());
    } catch (IOException e) {
      throw FileErrors.writing(kept.original, e);
    }
  }

  /** Deletes the files that are still kept, and empties the list. */
  void discardAll() {
    for (Kept kept : read()) {
      OwnPath.ifNamedAfter(kept.folder(), kept.mark)
          .ifPresent(it -> it.below(kept.copy()).deleteQuietly());
      OwnPath.deleteIfEmptyFolder(kept.folder());
    }
    try {
      Files.write(list, new byte[0]);
    } catch (IOException e) {
      throw FileErrors.writing(list, e);
    }
  }

  private static Stream<Kept> parse(String line) {
    Matcher fields = LINE.matcher(line);
    return fields.matches()
        ? Stream.of(
            new Kept(
                fields.group(1),
                Long.parseLong(fields.group(2)),
                RawPath.of(decode(fields.group(3))),
                decode(fields.group(4))))
        : Stream.empty();
  }

  private static String encode(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.array());
  }

  private static Bytes decode(String text) {
    return Bytes.wrap(Base64.getDecoder().decode(text));
  }
}
