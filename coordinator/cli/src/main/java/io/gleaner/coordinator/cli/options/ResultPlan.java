package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.disk.FileErrors;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where a command delivers results, as its options have decided. A null part is not wanted.
 *
 * @param tracesCommands whether each item's command is printed on standard error
 */
public record ResultPlan(
    @Nullable Printing printing,
    @Nullable Target target,
    @Nullable Listing jobLog,
    boolean tracesCommands) {

  /**
   * What standard output gets.
   *
   * @param onlyNew whether it gets only what runs of earlier lists have not printed
   */
  record Printing(
      boolean keepOrder,
      boolean live,
      boolean onlyNew,
      boolean itemTag,
      @Nullable Function<WorkItem, Bytes> customTag,
      boolean commands,
      boolean forClient) {

    boolean isTagged() {
      return itemTag || customTag != null;
    }
  }

  enum Form {
    LINES,
    TABLE,
    FOLDER
  }

  /** The file or folder of {@code --results}. */
  record Target(Path path, Form form, boolean rawCells) {}

  /** The file of {@code --joblog}. */
  record Listing(Path path, boolean parallelExitValues, ResultOptions.@Nullable Resume resume) {}

  Optional<Path> jsonLines() {
    return Optional.ofNullable(target).filter(it -> it.form == Form.LINES).map(Target::path);
  }

  /** Returns whether nothing but the standard output of the items and a job log is delivered. */
  boolean printsOnlyOutput() {
    return target == null && printing != null && !printing.forClient && !printing.commands;
  }

  /**
   * Returns whether a result has been delivered for good once it is printed, without waiting for
   * others.
   */
  boolean printsAtOnce() {
    return printing != null && !printing.keepOrder && printsOnlyOutput();
  }

  /**
   * Returns the file that holds the log. For a Job that was not run here, that is the user's own
   * file, because a pod may have no room for two copies. A pod's state folder may end with it, so
   * there the log of a table or a folder is kept with those.
   */
  Path logFile(JobFiles files, Map<String, String> env) {
    if (target == null || files.hasLog() || (target.form != Form.LINES && !PodLog.isInPod(env))) {
      return files.results();
    }
    try {
      return switch (target.form) {
        case LINES -> target.path;
        case TABLE -> target.path.resolveSibling(files.hiddenLogName());
        case FOLDER -> Files.createDirectories(target.path).resolve(files.hiddenLogName());
      };
    } catch (IOException e) {
      throw FileErrors.opening(target.path, e);
    }
  }
}
