package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.store.ResultContent;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.Copies;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.notation.JobName;
import io.gleaner.shell.ShellScript;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the results of another Job that a run is about to replace. The last five files with a
 * successful result are kept.
 */
public record ResultBackups(Notices notices) {
  private static final int KEPT_FILES = 5;

  /**
   * Keeps a table that {@code next} is about to replace, unless that or the latest copy has the
   * same results.
   */
  void keepReplacedTable(Path table, Path next) throws IOException {
    Copies copies = new Copies(table);
    if (!differOnlyInTimes(table, next)
        && !(Files.isRegularFile(copies.first()) && differOnlyInTimes(table, copies.first()))) {
      copies.freeFirstName();
      copies.keepAmongLatest(KEPT_FILES, copy -> copyDurably(table, copy));
      tellSize(copies);
    }
  }

  /**
   * Keeps a file of JSON Lines that a Job with another uid is about to empty, if an unnamed run has
   * left a successful result with output in it.
   *
   * @return the step for the Job's end, which drops the copy if the results are the same, and
   *     otherwise names it
   */
  public Runnable keepReplacedLines(Path file, String uid) {
    if (!Files.isRegularFile(file)) {
      return () -> {};
    }
    // The lock shows that no run is writing the file.
    try (AppendChannel locked = new AppendChannel(file)) {
      if (!ResultLog.hasUnnamedSuccessOfOther(locked, uid)) {
        return () -> {};
      }
      // The oldest copy stays until the new one is known to be needed.
      Path copy = new Copies(file).keepAmongLatest(KEPT_FILES + 1, path -> copyLines(locked, path));
      return () -> reviewCopy(file, copy);
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** Moves the lines out of a file, if they are those of an earlier Job with this name. */
  public void moveRedoneLines(Path file, JobName job, EarlierResults current) {
    try {
      if (!Files.isRegularFile(file) || !ResultLog.isOfNamesake(file, job.value(), current)) {
        return;
      }
      try (AppendChannel locked = new AppendChannel(file)) {
        Path copy = new Copies(file).keepAmongLatest(KEPT_FILES, path -> copyLines(locked, path));
        AppendChannel.syncFolder(copy.toAbsolutePath().resolveSibling(""));
        locked.truncate(0);
        notices.remark(
            "the earlier results in %s are kept as %s.".formatted(file, copy.getFileName()));
      }
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /**
   * Keeps a file of JSON Lines that was edited since the Job last closed it, because a refresh
   * writes it again.
   *
   * @param notes gives the path of the Job's note with a given name
   * @return the step for the Job's end, which drops the copy if the file still has its lines
   */
  public Runnable keepEditedLines(Path file, Function<String, Path> notes) {
    Path note = notes.apply("table-lines" + Long.toHexString(Fingerprint.of(RawPath.name(file))));
    Copies copies = new Copies(file);
    try {
      String closed = Files.exists(note) ? Bytes.wrap(Files.readAllBytes(note)).text() : "";
      boolean isEdited =
          !closed.isEmpty()
              && Files.isRegularFile(file)
              && !closed.equals(Long.toString(TreeVersion.of(file.toRealPath())));
      Path copy =
          isEdited ? copies.keepAmongLatest(KEPT_FILES + 1, path -> copyDurably(file, path)) : null;
      if (!closed.isEmpty()) {
        // What a killed run adds to the file is no edit.
        Files.writeString(note, "");
      }
      return () -> reviewEdit(copies, copy, note);
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  private void reviewEdit(Copies copies, @Nullable Path copy, Path note) {
    Path file = copies.original();
    try {
      if (copy != null) {
        long difference = Files.mismatch(copy, file);
        if (difference < 0 || difference == Files.size(copy)) {
          copies.discard(copy);
        } else {
          copies.keepOnlyLatest(KEPT_FILES);
          notices.say(
              "%s was edited and has been written again. The edited file is kept as %s."
                  .formatted(file, copy.getFileName()));
        }
      }
      Files.writeString(note, Long.toString(TreeVersion.of(file.toRealPath())));
    } catch (IOException e) { // The copy stays, and without the note the next run makes none.
    }
  }

  /** Copies the edited files out of a folder per item that the log with this uid will replace. */
  public void keepEditedItems(Path folder, JobName job, String uid) {
    ResultFolder.check(folder, job);
    List<Path> edited = ResultFolder.editedIfNotOf(folder, uid);
    if (edited.isEmpty()) {
      return;
    }
    Path backup = freeName(folder.resolve(".replaced"));
    try {
      for (Path file : edited) {
        Path copy = backup.resolve(folder.relativize(file));
        Files.createDirectories(copy.resolveSibling(""));
        copyDurably(file, copy);
      }
    } catch (IOException e) {
      throw FileErrors.writing(backup, e);
    }
    notices.say(
        "%s/ is written again. It had %s, which %s kept in %s."
            .formatted(
                folder,
                Texts.count(edited.size(), "edited file"),
                edited.size() == 1 ? "is" : "are",
                backup));
  }

  private void reviewCopy(Path file, Path copy) {
    Copies copies = new Copies(file);
    try {
      if (ResultContent.fingerprint(file) == ResultContent.fingerprint(copy)) {
        copies.discard(copy);
        return;
      }
      copies.keepOnlyLatest(KEPT_FILES);
      Path large = OutputFolder.beside(copy).path();
      notices.say(
          "%s held the results of another Job, which are kept as %s%s."
              .formatted(
                  file,
                  copy.getFileName(),
                  Files.exists(large)
                      ? "; its large outputs have moved to " + large.getFileName()
                      : ""));
      tellSize(copies);
    } catch (IOException e) {
      notices.say(
          "the earlier results in %s cannot be compared with the new ones: %s"
              .formatted(copy, DiskSpace.reason(e)));
    }
  }

  private static void copyLines(AppendChannel file, Path copy) throws IOException {
    copyDurably(file.path(), copy);
    OutputFolder.beside(file.path()).moveTo(OutputFolder.beside(copy), file.lines(0));
  }

  private static void copyDurably(Path file, Path copy) throws IOException {
    try (FileChannel written =
        FileChannel.open(Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES))) {
      written.force(true);
    }
  }

  private void tellSize(Copies copies) throws IOException {
    List<Path> kept = new ArrayList<>();
    for (Path copy : copies.listed()) {
      Stream.of(copy, OutputFolder.beside(copy).path()).filter(Files::exists).forEach(kept::add);
    }
    if (kept.size() > 1) {
      notices.say(
          "the earlier versions of %s take %s; at most %s are kept. To free that space, run: rm -r %s"
              .formatted(
                  copies.original().getFileName(),
                  Texts.size(kept.stream().mapToLong(TreeVersion::size).sum()),
                  KEPT_FILES,
                  kept.stream()
                      .map(path -> ShellScript.quote(path.toString()))
                      .collect(Collectors.joining(" "))));
    }
  }

  /** Returns the paths that the copies of a file of results normally have. */
  public static List<Path> placesOf(Path file) {
    Copies copies = new Copies(file.toAbsolutePath());
    return Stream.concat(
            Stream.of(copies.list()),
            IntStream.rangeClosed(0, 2 * KEPT_FILES).mapToObj(copies::hidden))
        .toList();
  }

  private static boolean differOnlyInTimes(Path table, Path other) throws IOException {
    try (BufferedReader one = Files.newBufferedReader(table, StandardCharsets.ISO_8859_1);
        BufferedReader two = Files.newBufferedReader(other, StandardCharsets.ISO_8859_1)) {
      Iterator<String> rest = two.lines().iterator();
      return one.lines()
              .allMatch(row -> rest.hasNext() && withoutTime(row).equals(withoutTime(rest.next())))
          && !rest.hasNext();
    }
  }

  private static String withoutTime(String row) {
    return row.replaceFirst("^([0-9]+[,\t](?:done|failed)[,\t]-?[0-9]+[,\t])[0-9.]+", "$1");
  }

  private static Path freeName(Path backup) {
    Path free = backup;
    for (int number = 1; Files.exists(free, LinkOption.NOFOLLOW_LINKS); number++) {
      free = backup.resolveSibling(backup.getFileName() + "." + number);
    }
    return free;
  }
}
