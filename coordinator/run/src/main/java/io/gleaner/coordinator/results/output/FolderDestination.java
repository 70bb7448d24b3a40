package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.disk.OwnPath;
import io.gleaner.itemlog.LogFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.function.Function;

/** A folder with a subfolder for each item. */
public final class FolderDestination implements Destination {

  private final ResultFolder folder;
  private final LogCopy copy;
  private final boolean again;

  /**
   * Opens the folder, or throws a configuration error if it holds the results of another Job.
   *
   * @param again whether to write the results that the folder already has again
   */
  public FolderDestination(Results results, JobFiles files, Path path, boolean again) {
    ResultLog log = results.log();
    Function<OwnPath, LoggedErrors> errors =
        scratch ->
            new LoggedErrors(
                scratch,
                log,
                new LogFolder(results.attempts()),
                files.pastLogs(),
                results::feedAfter);
    this.folder =
        ResultFolder.open(
            path,
            files.folder().job(),
            files.shown("folder"),
            log.earlier(),
            errors,
            again,
            !results.isIncomplete());
    this.copy = new LogCopy(log, folder, log.earlier().listedFrom());
    this.again = again;
  }

  @Override
  public void open(boolean whole) {
    if (!again) {
      update();
    }
  }

  /** Returns how many results of earlier lists were written before and are gone from the folder. */
  public int goneCount() {
    return folder.goneCount();
  }

  @Override
  public BitSet lacking(BitSet notInLog, BitSet failed) {
    BitSet lacking = new BitSet();
    notInLog.stream().filter(index -> !folder.has(index, failed.get(index))).forEach(lacking::set);
    return lacking;
  }

  @Override
  public void update() {
    copy.update();
  }

  @Override
  public void close() {
    copy.close();
  }

  /** Returns whether a folder has the results of items, and any of them has printed something. */
  public static boolean hasOutput(Path folder) {
    return Files.isDirectory(folder)
        && ResultFolder.itemFolders(folder).stream()
            .anyMatch(item -> item.resolve("stdout").toFile().length() > 0);
  }
}
