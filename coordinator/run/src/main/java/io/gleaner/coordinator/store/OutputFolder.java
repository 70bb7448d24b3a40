package io.gleaner.coordinator.store;

import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.disk.BulkFile;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.disk.OwnPath;
import io.gleaner.item.AttemptId;
import io.gleaner.item.LargeOutput;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The folder {@code FILE.files}, which holds the outputs that are too large for the lines or cells
 * of a file of results. It is created only for the first such output.
 *
 * @param own whether it belongs to a log that Gleaner has named, and keeps a checksum of each
 *     output
 */
public record OutputFolder(Path path, boolean own) {
  /** What is appended to the name of a file of results to name its folder. */
  public static final String SUFFIX = ".files";

  private static final int COPY_BYTES = 1 << 20;

  /** Returns the folder that belongs to a file of results. */
  public static OutputFolder beside(Path file) {
    return beside(file, /* own= */ false);
  }

  static OutputFolder beside(Path file, boolean own) {
    return new OutputFolder(file.toAbsolutePath().resolveSibling(file.getFileName() + SUFFIX), own);
  }

  /** Returns the result with the path that its large output has, or would have, in this folder. */
  public ItemResult locate(ItemResult result) {
    LargeOutput large = result.large();
    return large.isThere()
        ? result.with(large.at(path.resolve(Path.of(large.name()).getFileName()).toString()))
        : result;
  }

  /**
   * Durably puts a result's large output into this folder, and returns the result with the new
   * path. The original file stays. It is safe to repeat.
   */
  public ItemResult keep(ItemResult result) {
    if (!result.large().isThere()) {
      return result;
    }
    ItemResult kept = locate(result);
    Path target = Path.of(kept.large().name());
    try {
      if (!Files.isDirectory(path)) {
        DiskSpace.insist(path, () -> Files.createDirectories(path));
        BulkFile.syncFolder(Objects.requireNonNull(path.getParent()));
      }
      if (!Files.exists(target) || Files.size(target) != result.large().size()) {
        Path source = Path.of(result.large().name());
        if (own) {
          String checksum = ResultOutput.storedChecksum(source).orElse(null);
          String text = checksum == null ? ResultOutput.checksumOf(source) : checksum;
          DiskSpace.insist(
              path,
              () ->
                  Files.writeString(
                      ResultOutput.checksumFile(target),
                      text,
                      StandardOpenOption.CREATE,
                      StandardOpenOption.TRUNCATE_EXISTING,
                      StandardOpenOption.DSYNC));
        } else {
          ResultOutput.verify(result);
        }
        String draft = "." + target.getFileName() + ".new";
        linkOrCopy(source, namedAfter(target, target), namedAfter(path.resolve(draft), target));
      }
      BulkFile.syncFolder(path);
      return kept;
    } catch (IOException e) {
      throw FileErrors.writing(target, e);
    }
  }

  /**
   * Gives a synced file a second name, or makes a synced copy where a hard link is impossible. The
   * copy is written to {@code draft}, so the target appears only when it is complete.
   */
  public static void linkOrCopy(Path source, OwnPath target, OwnPath draft) throws IOException {
    target.deleteFile();
    try {
      Files.createLink(target.path(), source);
    } catch (IOException | UnsupportedOperationException e) {
      copy(source, target.path(), draft);
    }
  }

  /** Returns a path that has an output's name in its own, and with that a fencing token. */
  private static OwnPath namedAfter(Path path, Path output) {
    return OwnPath.ifNamedAfter(path, String.valueOf(output.getFileName())).orElseThrow();
  }

  private static void copy(Path source, Path target, OwnPath temporary) throws IOException {
    try (InputStream in = open(source);
        DraftFile draft = DraftFile.at(temporary, target);
        BulkFile out = new BulkFile(draft.path(), /* stopped= */ null)) {
      byte[] bytes = new byte[COPY_BYTES];
      long at = 0;
      for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
        out.write(at, bytes, 0, count);
        at += count;
      }
      out.sync();
      draft.commit();
    }
  }

  private static InputStream open(Path source) {
    try {
      return Files.newInputStream(source);
    } catch (IOException e) {
      throw FileErrors.reading(source, e);
    }
  }

  /** Deletes the outputs that these lines of results name, and leaves any other file. */
  void clear(LineReader lines) {
    try {
      for (Path file : outputs(lines)) {
        namedAfter(file, file).deleteFile();
      }
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    }
  }

  /** Moves the outputs that these lines of results name to another folder. */
  public void moveTo(OutputFolder other, LineReader lines) throws IOException {
    for (Path file : outputs(lines)) {
      OwnPath.renameToFreeName(
          file, Files.createDirectories(other.path).resolve(file.getFileName()));
    }
  }

  private List<Path> outputs(LineReader lines) {
    Set<Path> named = new HashSet<>();
    while (Files.isDirectory(path) && lines.next()) {
      try {
        if (ResultLine.mayNameLargeOutput(lines.line())) {
          named.add(Path.of(locate(ResultLine.decode(lines.line())).large().name()));
        }
      } catch (IOException e) {
        // The output of a damaged line stays.
      }
    }
    return named.stream()
        .filter(file -> AttemptId.of(String.valueOf(file.getFileName())).isPresent())
        .filter(Files::exists)
        .toList();
  }
}
