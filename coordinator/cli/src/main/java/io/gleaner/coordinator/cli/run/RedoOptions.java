package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.revision.Redo;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that say what becomes of a Job's finished items. */
public final class RedoOptions {
  private static final String MISSING = "missing";

  @Option(
      names = "--new-command",
      description =
          "Keep the results of finished items even if the command, its working folder, a script or an environment variable has changed. Without --refresh, also keep the results of items whose input files have changed or whose output files are missing.")
  boolean newCommand;

  @Option(
      names = "--redo",
      paramLabel = "N",
      split = ",",
      description =
          "With --refresh, run item N again even if it has finished. The first item of the list is 1. Can be repeated. --redo missing runs the items whose results were lost.")
  private List<String> items = new ArrayList<>();

  @Option(
      names = "--redo-all",
      description =
          "With --refresh or --discard-results, run all finished items again. If that run is interrupted or fails, repeating the command continues it instead of starting over.")
  private boolean all;

  Redo redo() {
    return new Redo(
        all,
        items.stream()
            .filter(it -> !it.equals(MISSING))
            .map(RedoOptions::number)
            .collect(Collectors.toSet()),
        items.contains(MISSING));
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw GleanerException.configuration(
          "--redo takes the number of an item or the word %s, but got '%s'."
              .formatted(MISSING, text),
          e);
    }
  }
}
