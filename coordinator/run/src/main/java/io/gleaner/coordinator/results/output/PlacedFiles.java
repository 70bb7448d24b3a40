package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The record of the files that a named Job's items have put in place, across all versions of its
 * list. It shows which of them were edited since, and which an item no longer makes.
 *
 * <p>Each line describes one placement: a checksum, the attempt, the item's fingerprint, and then a
 * path and its {@link TreeVersion} for the output and for each file beside it. Paths in the Job's
 * working folder are relative, so that the folder can be moved. The last line for an output counts.
 * Lines are not synced, because a missing one only keeps more files. Not thread-safe.
 */
public final class PlacedFiles {
  /** The version of a folder beside an output, whose files are recorded one by one. */
  public static final long FOLDER = 1;

  /** The version of a file that is known to differ from what the Job wrote. */
  public static final long EDITED = 2;

  private static final long SEVERAL_WRITERS = 1;
  private static final int MAX_REMEMBERED_FOLDERS = 1_000;

  /** A path as it was put in place. */
  public record Placed(Path path, long version) {}

  /** The files of one attempt, beginning with its output. */
  public record Placement(String attempt, long item, List<Placed> files) {}

  private final Path file;
  private final Supplier<Optional<String>> workingFolder;

  /** The working folder with a slash at its end, or empty if none is known. */
  private String base = "";

  private final Map<Path, Path> realFolders = new HashMap<>();
  private final FingerprintIndex rows = new FingerprintIndex();
  private final LongColumn versions = new LongColumn();

  /** For each path, the fingerprint of the output with which it was written. */
  private final LongColumn writers = new LongColumn();

  /** For each output, the offset of its latest line. */
  private final LongColumn offsets = new LongColumn();

  private int rowCount;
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

  /** Returns the latest placement of an output. */
  public Optional<Placement> latest(Path output) {
    int row = rowOf(key(output));
    if (row == FingerprintIndex.ABSENT || offsets.get(row) == 0) {
      return Optional.empty();
    }
    try (FileChannel channel = FileChannel.open(file)) {
      String line =
          new BufferedReader(
                  Channels.newReader(
                      channel.position(offsets.get(row)), StandardCharsets.ISO_8859_1))
              .readLine();
      return Optional.ofNullable(line).flatMap(this::parse);
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Records a placement. If the disk is full, this waits until there is space. */
  public void add(Placement placement) {
    load();
    // The line break comes first, so that a torn line harms no later one.
    byte[] line = ("\n" + format(placement)).getBytes(StandardCharsets.ISO_8859_1);
    try {
      Path unused =
          DiskSpace.insist(
              file,
              () -> Files.write(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
      if (indexed) {
        index(placement, Files.size(file) - line.length + 1);
      }
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** Returns a fingerprint that all names of a file share, also those through a linked folder. */
  public long key(Path path) {
    return StampJournal.fingerprint(resolveFolders(path.toAbsolutePath()));
  }

  private Path resolveFolders(Path path) {
    Path folder = path.getParent();
    if (folder == null) {
      return path;
    }
    Path real = realFolders.get(folder);
    if (real == null) {
      try {
        real = folder.toRealPath();
      } catch (IOException missing) {
        real = resolveFolders(folder);
      }
      if (realFolders.size() >= MAX_REMEMBERED_FOLDERS) {
        realFolders.clear();
      }
      realFolders.put(folder, real);
    }
    return real.resolve(path.getFileName());
  }

  private int rowOf(long path) {
    load();
    return rows.peek(path);
  }

  /** Reads the record, and rewrites it without the lines that later ones have replaced. */
  private void load() {
    if (loaded) {
      return;
    }
    loaded = true;
    base =
        workingFolder.get().map(folder -> RawPath.name(Path.of(folder)).latin1() + "/").orElse("");
    indexed = Files.exists(file);
    try {
      if (indexed) {
        DiskSpace.insist(file, this::compact);
        forEachLine((offset, placement) -> index(placement, offset));
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  private Path compact() throws IOException {
    FingerprintIndex outputs = new FingerprintIndex();
    FingerprintIndex lastLines = new FingerprintIndex();
    BitSet live = new BitSet();
    AtomicInteger lines = new AtomicInteger();
    forEachLine(
        (offset, placement) -> {
          int earlier = outputs.peek(key(placement.files.get(0).path));
          if (earlier != FingerprintIndex.ABSENT) {
            live.clear(earlier);
          }
          live.set(lines.get());
          placement.files.forEach(it -> lastLines.add(key(it.path), lines.get()));
          outputs.add(key(placement.files.get(0).path), lines.getAndIncrement());
        });
    if (live.cardinality() < lines.getAndSet(0)) {
      try (DraftFile draft = DraftFile.beside(file)) {
        try (Writer out = Files.newBufferedWriter(draft.path(), StandardCharsets.ISO_8859_1)) {
          forEachLine(
              (offset, placement) -> {
                int line = lines.getAndIncrement();
                for (Placement kept :
                    live.get(line) ? List.of(placement) : leftBehind(placement, line, lastLines)) {
                  out.write("\n" + format(kept));
                }
              });
        }
        draft.commit();
      }
    }
    return file;
  }

  /**
   * Returns a line for each file that still exists, and whose version only this replaced line has.
   * Without it, an edit would go unnoticed when an item makes the file again.
   */
  private List<Placement> leftBehind(Placement replaced, int line, FingerprintIndex lastLines) {
    return replaced.files.stream()
        .filter(it -> it.version != FOLDER && lastLines.peek(key(it.path)) == line)
        .filter(it -> Files.exists(it.path, LinkOption.NOFOLLOW_LINKS))
        .map(it -> new Placement("left", replaced.item, List.of(it)))
        .toList();
  }

  private void index(Placement placement, long offset) {
    long output = key(placement.files.get(0).path);
    for (Placed placed : placement.files) {
      long path = key(placed.path);
      if (rows.peek(path) == FingerprintIndex.ABSENT) {
        writers.set(rowCount, output);
        rows.add(path, rowCount++);
      }
      int row = rows.peek(path);
      versions.set(row, placed.version);
      writers.set(row, writers.get(row) == output ? output : SEVERAL_WRITERS);
    }
    offsets.set(rows.peek(output), offset);
  }

  private interface LineConsumer {
    void accept(long offset, Placement placement) throws IOException;
  }

  private void forEachLine(LineConsumer consumer) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      long offset = 0;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        Optional<Placement> placement = parse(line);
        if (placement.isPresent()) {
          consumer.accept(offset, placement.get());
        }
        offset += line.length() + 1;
      }
    }
  }

  private String format(Placement placement) {
    StringBuilder text = new StringBuilder(placement.attempt + " " + placement.item);
    for (Placed placed : placement.files) {
      String name = RawPath.name(placed.path).latin1();
      text.append(' ')
          .append(
              URLEncoder.encode(
                      name.startsWith(base) ? name.substring(base.length()) : name,
                      StandardCharsets.ISO_8859_1)
                  .replace("%2F", "/"))
          .append(' ')
          .append(placed.version);
    }
    return checksum(text.toString()) + " " + text;
  }

  private Optional<Placement> parse(String line) {
    String[] words = line.split(" ", -1);
    if (words.length < 5 || !words[0].equals(checksum(line.substring(words[0].length() + 1)))) {
      return Optional.empty();
    }
    List<Placed> files = new ArrayList<>();
    for (int at = 3; at + 1 < words.length; at += 2) {
      String name = URLDecoder.decode(words[at], StandardCharsets.ISO_8859_1);
      files.add(
          new Placed(
              RawPath.of(Bytes.latin1(name.startsWith("/") ? name : base + name)),
              Long.parseLong(words[at + 1])));
    }
    return Optional.of(new Placement(words[1], Long.parseLong(words[2]), files));
  }

  private static String checksum(String text) {
    return Long.toHexString(Fingerprint.of(Bytes.latin1(text)));
  }
}
