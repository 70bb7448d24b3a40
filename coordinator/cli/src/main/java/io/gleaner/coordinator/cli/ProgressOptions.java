package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.report.Progress;
import picocli.CommandLine.Option;

final class ProgressOptions {
  private enum ProgressFormat {
    LINE,
    JSON
  }

  @Option(
      names = "--progress",
      paramLabel = "FORMAT",
      description =
          "How progress is told on standard error: line, or json, an object a second for programs."
              + " Default: line.")
  private ProgressFormat format = ProgressFormat.LINE;

  Progress of(CliContext context) {
    return format == ProgressFormat.JSON ? context.progress().asJson() : context.progress();
  }
}
