package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.client.LabelSelector;
import picocli.CommandLine.Option;

/** The option {@code -l}, which several commands share. */
public final class SelectorOption {
  @Option(
      names = {"-l", "--selector"},
      paramLabel = "SELECTOR",
      description =
          "Select by labels, as in app=report or 'tier in (a,b),!canary'. A worker has its Job's name in the label job-name.")
  private String text = "";

  public LabelSelector parse() {
    return LabelSelector.parse(text);
  }

  boolean isGiven() {
    return !text.isBlank();
  }
}
