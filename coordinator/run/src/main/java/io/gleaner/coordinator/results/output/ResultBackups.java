package io.gleaner.coordinator.results.output;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the results of earlier runs that an unnamed run with {@code --when-newer} is about to
 * replace. That run has empty results for the items that it skips, so no backup is ever
 * overwritten. Runs in which nothing changes do not keep adding backups.
 */
public record ResultBackups(Consumer<String> notices) {
  /** Frees the name under which {@link ResultTable} will keep the table that it replaces. */
  public void keepTable(Path file) {
    try {
      if (!Files.isRegularFile(file) || Files.size(file) == 0) {
        return;
      }
      Path backup = backupOf(file.toRealPath());
      if (Files.exists(backup) && !differOnlyInTimes(file, backup)) {
        Path older = Files.move(backup, freeName(backup));
        notices.accept(
            "the older table in %s is now kept as %s.".formatted(backup, older.getFileName()));
      }
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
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

  /**
   * Keeps a file of JSON Lines with its large outputs, if an unnamed run has left any output in it.
   */
  public void keepLines(Path file) {
    if (!Files.isRegularFile(file)) {
      return;
    }
    // The lock shows that no run is writing the file.
    try (AppendChannel locked = new AppendChannel(file)) {
      if (ResultLog.hasUnnamedOutput(locked)) {
        Path backup =
            Files.copy(file, freeName(backupOf(file)), StandardCopyOption.COPY_ATTRIBUTES);
        try (AppendChannel copy = new AppendChannel(backup)) {
          copy.channel().force(true);
        }
        OutputFolder.beside(file).moveTo(OutputFolder.beside(backup));
        tell(file, backup);
      }
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** Moves the results out of a folder per item, if the Job may replace them and any has output. */
  public void keepFolder(Path folder, JobName job) {
    ResultFolder.check(folder, job);
    List<Path> items =
        ResultFolder.itemFolders(folder).stream()
            .filter(item -> Files.isDirectory(item, LinkOption.NOFOLLOW_LINKS))
            .toList();
    if (items.stream().noneMatch(ResultBackups::hasOutput)) {
      return;
    }
    Path backup = freeName(folder.resolve(".replaced"));
    try {
      for (Path item : items) {
        Path kept = Files.createDirectories(backup.resolve(item.getFileName()));
        for (String name : ResultFolder.FILES) {
          if (Files.exists(item.resolve(name))) {
            Files.move(item.resolve(name), kept.resolve(name));
          }
        }
      }
    } catch (IOException e) {
      throw FileErrors.writing(backup, e);
    }
    tell(folder, backup);
  }

  private static boolean hasOutput(Path item) {
    return Stream.of("stdout", "stderr").anyMatch(name -> item.resolve(name).toFile().length() > 0);
  }

  private void tell(Path place, Path backup) {
    notices.accept(
        "the earlier results in %s are kept as %s, because items that --when-newer skips have empty results. To get all results each time, add --job NAME --refresh."
            .formatted(place, backup));
  }

  /** Returns where a replaced file is kept. It may be the only copy of an unnamed run's results. */
  static Path backupOf(Path file) {
    return file.resolveSibling("." + file.getFileName() + ".replaced");
  }

  private static Path freeName(Path backup) {
    Path free = backup;
    for (int number = 1; Files.exists(free, LinkOption.NOFOLLOW_LINKS); number++) {
      free = backup.resolveSibling(backup.getFileName() + "." + number);
    }
    return free;
  }
}
