package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.revision.Redo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options that say what becomes of a Job's finished items. */
public final class RedoOptions {
  @Option(
      names = "--new-command",
      description =
          "Keep the results of finished items although the command, its folder, a script or a variable has changed.")
  boolean newCommand;

  @Option(
      names = "--redo",
      paramLabel = "N",
      split = ",",
      description =
          "With --refresh, run the finished item at this position of the list again, counting from 1. Can be repeated.")
  private List<Long> numbers = new ArrayList<>();

  @Option(
      names = "--redo-all",
      description =
          "With --refresh, run all finished items again. Repeating the command continues an unfinished redo.")
  private boolean all;

  Redo redo() {
    return new Redo(all, Set.copyOf(numbers));
  }
}
