package io.gleaner.options;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The command-line options for copying files to workers on other machines. */
final class SendOptions {
  @Option(
      names = "--send",
      paramLabel = "FILE",
      description =
          "Copy this file or folder, such as a script, to each SSH host or pod that does not already see it. Can be repeated.")
  private final List<String> files = new ArrayList<>();

  @Option(
      names = "--send-input",
      paramLabel = "FILE",
      description =
          "Copy each item's input file or folder to the SSH host or pod that runs the item, and remove the copy afterwards. FILE has placeholders, and is usually '{}'. Can be repeated.")
  private final List<String> inputs = new ArrayList<>();

  @Option(
      names = "--scratch-folder",
      hidden = true,
      description = "The worker does not run in the run's folder. Set by run.")
  private boolean scratchFolder;

  void add(String file) {
    if (!files.contains(file)) {
      files.add(file);
    }
  }

  SendSettings settings(boolean columns) {
    return new SendSettings(List.copyOf(files), List.copyOf(inputs), columns, !scratchFolder);
  }
}
