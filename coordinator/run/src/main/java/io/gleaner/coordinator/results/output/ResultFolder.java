package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes a folder for each item, named by its number, for {@code --results DIR/}. The file {@code
 * exitcode} is written last, so a folder that has it is complete.
 *
 * <p>A marker in the folder names the Job that owns it, and says how many results it has. The files
 * are not synced, because the result log in the state folder can restore them.
 */
final class ResultFolder implements ResultSink {
  private static final String MARKER = ".gleaner";
  private static final String DRAFT = ".gleaner-draft";
  private static final String SCRATCH = ".gleaner-stderr";

  /** The content of a marker, which is blank when it is new or after a power cut. */
  private static final Pattern MARKER_TEXT =
      Pattern.compile("[\\x00\\s]*|[^\n]+\n[\\w.-]+\n[0-9]+\\s*");

  static final List<String> FILES = List.of("exitcode", "item", "stdout", "stderr");

  /** A copy of the folder may give an item's files their times in any order. */
  private static final long COPY_MILLIS = 1_000;

  private final Path folder;
  private final OwnPath marked;
  private final String owner;
  private final LoggedErrors errors;
  private final EarlierResults earlier;
  private final BitSet gone = new BitSet();

  /** The number of the first result that the folder does not have. */
  private long next;

  private long synced = -1;

  private ResultFolder(
      Path folder,
      OwnPath marked,
      String owner,
      LoggedErrors errors,
      EarlierResults earlier,
      long next) {
    this.folder = folder;
    this.marked = marked;
    this.owner = owner;
    this.errors = errors;
    this.earlier = earlier;
    this.next = next;
  }

  /**
   * Throws a configuration error unless the Job may write to the folder. It may replace the items
   * of an earlier Job with its own name or without a name, but nothing else.
   */
  static void check(Path folder, JobName job) {
    GleanerException.refuseIf(
        Files.exists(folder) && !Files.isDirectory(folder),
        "--results %s/ names a folder, but that is a file.".formatted(folder));
    List<String> marker = readMarker(folder);
    boolean hasMarker =
        Files.isRegularFile(folder.resolve(MARKER), LinkOption.NOFOLLOW_LINKS)
            && MARKER_TEXT.matcher(String.join("\n", marker)).matches();
    for (String name : List.of(MARKER, DRAFT, SCRATCH)) {
      GleanerException.refuseIf(
          !hasMarker && Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS),
          "%s has an entry %s that Gleaner did not write. Name another folder for --results, or rename that entry."
              .formatted(folder, name));
    }
    String other = marker.get(0);
    if (other.equals(job.value()) || (JobName.isValid(other) && new JobName(other).isGenerated())) {
      return;
    }
    GleanerException.refuseIf(
        !itemFolders(folder).isEmpty(),
        "%s already has %s. Name another folder for --results, or remove this one."
            .formatted(
                folder,
                JobName.isValid(other)
                    ? "the results of job " + other
                    : "numbered entries that Gleaner did not write"));
  }

  /**
   * Opens the folder, and creates it if necessary. The uid of the log tells its Job from other Jobs
   * with the same name, on every machine.
   *
   * @param note the file in which an earlier release may have kept another id
   * @param errors is given its scratch folder
   * @param again whether to write all results again, even those that the folder has
   * @param whole whether the log has all results, so that any others can be replaced
   */
  static ResultFolder open(
      Path folder,
      JobName job,
      Path note,
      EarlierResults earlier,
      Function<OwnPath, LoggedErrors> errors,
      boolean again,
      boolean whole) {
    check(folder, job);
    try {
      List<String> marker = readMarker(folder);
      String id = marker.get(1);
      boolean own =
          marker.get(0).equals(job.value())
              && (id.equals(earlier.uid())
                  || (Files.exists(note)
                      && Bytes.wrap(Files.readAllBytes(note)).text().equals(id)));
      OwnPath marked = mark(folder);
      if (!own) {
        List<Path> others = itemFolders(folder);
        if (!whole && !others.isEmpty()) {
          throw GleanerException.permanent(
              "Results of job %s are missing here, and %s/ may have the only copy of them. Name another folder for --results."
                  .formatted(job, folder));
        }
        for (Path item : others) {
          remove(marked.below(item));
        }
      }
      boolean continues = own && !again && marker.get(2).matches("[0-9]{1,18}");
      ResultFolder opened =
          new ResultFolder(
              folder,
              marked,
              job + "\n" + earlier.uid(),
              errors.apply(marked.child(SCRATCH)),
              earlier,
              continues ? Long.parseLong(marker.get(2)) : 0);
      opened.sync();
      return opened;
    } catch (IOException e) {
      throw FileErrors.writing(folder, e);
    }
  }

  /** Creates the folder and an empty marker, unless they exist. */
  private static OwnPath mark(Path folder) throws IOException {
    Path marker = Files.createDirectories(folder).resolve(MARKER);
    if (!Files.exists(marker)) {
      DiskSpace.insist(marker, () -> Files.write(marker, new byte[0], StandardOpenOption.CREATE));
    }
    // The dot leads through a link to the folder.
    return OwnPath.ifMarked(folder.resolve("."), MARKER)
        .orElseThrow(() -> new NoSuchFileException(marker.toString()));
  }

  /** Returns whether the folder has an item's success, or any result if a failure is enough. */
  boolean has(long index, boolean failureIsEnough) {
    Path exitCode = folder.resolve((index + 1) + "/exitcode");
    try {
      String code = Bytes.wrap(Files.readAllBytes(exitCode)).text().strip();
      return failureIsEnough ? !code.isEmpty() : code.equals("0");
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw FileErrors.reading(exitCode, e);
    }
  }

  /** Returns how many results of earlier lists the folder had, and no longer has. */
  int goneCount() {
    return gone.cardinality();
  }

  @Override
  public void accept(ItemResult result) {
    long index = result.index();
    boolean writtenBefore = result.number() < next;
    // A failure never replaces the success that another collector has written.
    if (writtenBefore ? has(index, !result.done()) : !result.done() && has(index, false)) {
      errors.skip(result);
      return;
    }
    if (writtenBefore && !earlier.numbering().isInLedger(index)) {
      // An update delivers only new results, and the user may have processed and removed the old.
      errors.skip(result);
      gone.set(Math.toIntExact(index), earlier.stands(index));
      return;
    }
    Path item = folder.resolve(Long.toString(index + 1));
    try {
      DiskSpace.insist(item, () -> write(item, result));
    } catch (IOException e) {
      throw FileErrors.writing(item, e);
    }
    next = Math.max(next, result.number() + 1);
  }

  private Path write(Path item, ItemResult result) throws IOException {
    Path exitCode = item.resolve("exitcode");
    Files.createDirectories(item);
    marked.below(exitCode).deleteFile();
    Files.write(item.resolve("item"), result.item().array());
    // A large output is copied rather than linked, so that editing it cannot change the result.
    try (InputStream output = ResultOutput.open(result)) {
      marked.below(item.resolve("stdout")).deleteFile();
      Files.copy(output, item.resolve("stdout"));
    }
    errors.moveTo(result, marked.below(item.resolve("stderr")));
    // A command that exits with 0 still fails if it times out or its output is refused.
    int code = result.done() || result.exitCode() != 0 ? result.exitCode() : 1;
    return replace(exitCode, code + "\n");
  }

  @Override
  public void sync() {
    Path marker = folder.resolve(MARKER);
    try {
      if (synced != next) {
        DiskSpace.insist(marker, () -> replace(marker, owner + "\n" + next + "\n"));
        synced = next;
      }
    } catch (IOException e) {
      throw FileErrors.writing(marker, e);
    }
  }

  @Override
  public void close() {
    errors.close();
  }

  private Path replace(Path file, String content) throws IOException {
    try (DraftFile draft = new DraftFile(marked.below(file.resolveSibling(DRAFT)), file)) {
      return draft.commit(content);
    }
  }

  /** Removes what Gleaner wrote to an item's folder, and the folder if it has nothing else. */
  private static void remove(OwnPath item) throws IOException {
    if (Files.isDirectory(item.path(), LinkOption.NOFOLLOW_LINKS)) {
      for (String name : FILES) {
        item.child(name).deleteFile();
      }
      OwnPath.deleteIfEmptyFolder(item.path());
    }
  }

  /** Returns the owner's name, its id and its number of results. Missing values are empty. */
  private static List<String> readMarker(Path folder) {
    Path marker = folder.resolve(MARKER);
    try {
      String text = Files.isRegularFile(marker) ? Files.readString(marker) : "";
      return List.of((text + "\n\n").split("\n", -1));
    } catch (IOException e) {
      throw FileErrors.reading(marker, e);
    }
  }

  /**
   * Returns the files that are clearly newer than their item's exit code, which is written last,
   * unless the folder belongs to the log with this uid.
   */
  static List<Path> editedIfNotOf(Path folder, String uid) {
    if (readMarker(folder).get(1).equals(uid)) {
      return List.of();
    }
    List<Path> edited = new ArrayList<>();
    for (Path item : itemFolders(folder)) {
      long written = item.resolve("exitcode").toFile().lastModified();
      Stream.of("stdout", "stderr")
          .map(item::resolve)
          .filter(file -> written > 0 && file.toFile().lastModified() > written + COPY_MILLIS)
          .forEach(edited::add);
    }
    return edited;
  }

  static List<Path> itemFolders(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.filter(it -> String.valueOf(it.getFileName()).matches("[1-9][0-9]*")).toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw FileErrors.reading(folder, e);
    }
  }
}
