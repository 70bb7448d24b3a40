package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The record of the files that a named Job's items have put in place, across all versions of its
 * list. It shows which of them were edited since, and which an item no longer makes.
 *
 * <p>Each {@link PlacementLine} describes one placement, with the {@link TreeVersion} of each file.
 * Paths in the Job's working folder are relative, so that the folder can be moved. The last line
 * for an output counts. Lines are not synced, because a missing one only keeps more files. Not
 * thread-safe.
 */
public final class PlacedFiles {
  /** The version of a folder beside an output, whose files are recorded one by one. */
  public static final long FOLDER = 1;

  /** The version of a file that is known to differ from what the Job wrote. */
  public static final long EDITED = 2;

  private static final long SEVERAL_WRITERS = 1;

  /** The record is rewritten once more than one in this many lines has been replaced. */
  private static final int LINES_PER_REPLACED_LINE = 10;

  /** A path as it was put in place. */
  public record Placed(Path path, long version) {}

  /** The files of one attempt, beginning with its output. */
  public record Placement(String attempt, long item, List<Placed> files) {}

  private final Path file;
  private final Supplier<Optional<String>> workingFolder;

  /** The working folder with a slash at its end, or empty if none is known. */
  private String base = "";

  private final PathKeys keys = new PathKeys();

  private FingerprintIndex rows = new FingerprintIndex();
  private final LongColumn versions = new LongColumn();

  /** For each path, the fingerprint of the output with which it was written. */
  private final LongColumn writers = new LongColumn();

  /** For each path, the offset of the latest line that has it. */
  private final LongColumn lastMentions = new LongColumn();

  /** For each output, the offset of its latest line. */
  private final LongColumn offsets = new LongColumn();

  /** For each output, the sum of the keys of its latest line's paths. */
  private final LongColumn pathSums = new LongColumn();

  private int rowCount;
  private int lineCount;
  private int replacedLines;

  /** Whether a replaced line has other paths than its successor, which must no longer count. */
  private boolean hasStalePaths;

  private boolean loaded;

  /** A first run has nothing to look up, so it keeps nothing in memory. */
  private boolean indexed;

  /** Creates the record without reading it or asking for the working folder yet. */
  public PlacedFiles(Path file, Supplier<Optional<String>> workingFolder) {
    this.workingFolder = workingFolder;
    this.file = file;
  }

  /**
   * Returns the version that a path had when the Job last wrote it, or {@link TreeVersion#NONE}.
   */
  public long versionOf(Path path) {
    int row = rowOf(key(path));
    return row == FingerprintIndex.ABSENT ? TreeVersion.NONE : versions.get(row);
  }

  /** Returns whether the items of several outputs have written this path. */
  public boolean hasSeveralWriters(Path path) {
    int row = rowOf(key(path));
    return row != FingerprintIndex.ABSENT && writers.get(row) == SEVERAL_WRITERS;
  }

  /**
   * Returns the key of the one output with which a path was written, unless it is the given one.
   */
  public OptionalLong otherWriter(Path path, Path output) {
    int row = rowOf(key(path));
    long writer = row == FingerprintIndex.ABSENT ? SEVERAL_WRITERS : writers.get(row);
    return writer == SEVERAL_WRITERS || writer == key(output)
        ? OptionalLong.empty()
        : OptionalLong.of(writer);
  }

  /** Returns the latest placement of an output. */
  public Optional<Placement> latest(Path output) {
    int row = rowOf(key(output));
    if (row == FingerprintIndex.ABSENT || offsets.get(row) == 0) {
      return Optional.empty();
    }
    try (FileChannel channel = FileChannel.open(file)) {
      LineReader reader = new LineReader(file, channel, offsets.get(row));
      // The last line has no line break.
      reader.next();
      return Optional.ofNullable(PlacementLine.parse(reader.line())).map(this::toPlacement);
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /**
   * Returns the files that the latest placements have put beside their outputs, by the {@link #key}
   * of the output. It does not change the record.
   */
  public Map<Long, List<Path>> filesBesideOutputs() {
    base = baseName();
    Map<Long, List<Path>> beside = new HashMap<>();
    if (!Files.exists(file)) {
      return beside;
    }
    try (FileChannel channel = FileChannel.open(file)) {
      LineReader reader = new LineReader(file, channel, 0);
      for (boolean more = true; more; ) {
        more = reader.next();
        // Most Jobs have no such files, and parsing all their lines would slow each refresh.
        PlacementLine line =
            beside.isEmpty() && !PlacementLine.hasSeveralEntries(reader.line())
                ? null
                : PlacementLine.parse(reader.line());
        if (line != null) {
          beside.put(
              key(line.entries().get(0).name()),
              line.entries().stream().skip(1).map(entry -> pathOf(entry.name())).toList());
        }
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
    return beside;
  }

  /** Records a placement. If the disk is full, this waits until there is space. */
  public void add(Placement placement) {
    load();
    PlacementLine line = toLine(placement);
    byte[] bytes = line.bytes();
    try {
      DiskSpace.insist(
          file,
          () -> Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
      if (indexed) {
        index(line, Files.size(file) - bytes.length + 1);
      }
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** Returns a fingerprint that all names of a file share, also those through a linked folder. */
  public long key(Path path) {
    return keys.of(path);
  }

  private long key(String name) {
    return keys.ofName(name.startsWith("/") ? name : base + name);
  }

  private int rowOf(PlacementLine.Entry entry) {
    return rows.peek(key(entry.name()));
  }

  private int rowOf(long path) {
    load();
    return rows.peek(path);
  }

  /**
   * Reads the record now instead of at the first lookup. If too many of its lines have been
   * replaced by later ones, the file is rewritten without them.
   */
  public void load() {
    if (loaded) {
      return;
    }
    loaded = true;
    base = baseName();
    indexed = Files.exists(file);
    try {
      if (indexed) {
        forEachLine(this::index);
      }
      if (hasStalePaths || replacedLines > lineCount / LINES_PER_REPLACED_LINE) {
        DiskSpace.insist(file, this::compact);
        rows = new FingerprintIndex();
        rowCount = 0;
        forEachLine(this::index);
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  private String baseName() {
    return workingFolder
        .get()
        .map(folder -> RawPath.name(Path.of(folder)).latin1() + "/")
        .orElse("");
  }

  private Path compact() throws IOException {
    try (DraftFile draft = DraftFile.beside(file)) {
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(draft.path()))) {
        forEachLine((line, offset) -> {
          boolean isLatest = offsets.get(rowOf(line.entries().get(0))) == offset;
          for (PlacementLine kept : isLatest ? List.of(line) : leftBehind(line, offset)) {
            out.write(kept.bytes());
          }
        });
      }
      draft.commit();
    }
    return file;
  }

  /**
   * Returns a line for each file that still exists, and whose version only this replaced line has.
   * Without it, an edit would go unnoticed when an item makes the file again.
   */
  private List<PlacementLine> leftBehind(PlacementLine replaced, long offset) {
    return replaced.entries().stream()
        .filter(it -> it.version() != FOLDER && lastMentions.get(rowOf(it)) == offset)
        .filter(it -> Files.exists(pathOf(it.name()), LinkOption.NOFOLLOW_LINKS))
        .map(it -> new PlacementLine("left", replaced.item(), List.of(it)))
        .toList();
  }

  private void index(PlacementLine line, long offset) {
    long output = 0;
    long sum = 0;
    int outputRow = FingerprintIndex.ABSENT;
    for (PlacementLine.Entry entry : line.entries()) {
      long path = key(entry.name());
      output = outputRow == FingerprintIndex.ABSENT ? path : output;
      int row = rows.peek(path);
      if (row == FingerprintIndex.ABSENT) {
        row = rowCount++;
        rows.add(path, row);
        writers.set(row, output);
        offsets.set(row, 0);
      }
      outputRow = outputRow == FingerprintIndex.ABSENT ? row : outputRow;
      sum += path;
      versions.set(row, entry.version());
      lastMentions.set(row, offset);
      writers.set(row, writers.get(row) == output ? output : SEVERAL_WRITERS);
    }
    lineCount++;
    if (offsets.get(outputRow) != 0) {
      replacedLines++;
      hasStalePaths |= pathSums.get(outputRow) != sum;
    }
    offsets.set(outputRow, offset);
    pathSums.set(outputRow, sum);
  }

  private interface LineConsumer {
    void accept(PlacementLine line, long offset) throws IOException;
  }

  private void forEachLine(LineConsumer consumer) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      LineReader reader = new LineReader(file, channel, 0);
      for (boolean more = true; more; ) {
        more = reader.next();
        PlacementLine line = PlacementLine.parse(reader.line());
        if (line != null) {
          consumer.accept(line, reader.offset());
        }
      }
    }
  }

  private PlacementLine toLine(Placement placement) {
    List<PlacementLine.Entry> entries = new ArrayList<>();
    for (Placed placed : placement.files) {
      String name = RawPath.name(placed.path).latin1();
      entries.add(
          new PlacementLine.Entry(
              name.startsWith(base) ? name.substring(base.length()) : name, placed.version));
    }
    return new PlacementLine(placement.attempt, placement.item, entries);
  }

  private Placement toPlacement(PlacementLine line) {
    return new Placement(
        line.attempt(),
        line.item(),
        line.entries().stream().map(it -> new Placed(pathOf(it.name()), it.version())).toList());
  }

  private Path pathOf(String name) {
    return RawPath.of(Bytes.latin1(name.startsWith("/") ? name : base + name));
  }
}
