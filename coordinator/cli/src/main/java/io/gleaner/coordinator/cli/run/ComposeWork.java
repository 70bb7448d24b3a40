package io.gleaner.coordinator.cli.run;

import io.gleaner.command.CommandReading;
import io.gleaner.config.JobValues;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.options.HandlerOptions;
import io.gleaner.options.SettingOptions;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.JsonFields;
import io.gleaner.settings.Naming;
import io.gleaner.settings.SettingsCheck;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Reads what compose's workers do with each item. Their coordinator has the same values and the
 * same folder, so it can compare the items' files as a run does.
 */
final class ComposeWork {
  private ComposeWork() {}

  /** Returns the work if compose has started the workers, unless the items come from a queue. */
  static Optional<Work> of(FillOptions options, CliContext context) {
    if (!context.jobValues().startsWorkers() || options.items.fromQueue()) {
      return Optional.empty();
    }
    try {
      return Optional.of(read(options, context));
    } catch (ParameterException | GleanerException e) {
      // The workers fail for the same reason, and report it.
      return Optional.empty();
    }
  }

  private static Work read(FillOptions options, CliContext context) {
    JobValues values = context.jobValues();
    HandlerOptions worker = new HandlerOptions();
    // The options that only gleaner worker has do not concern the items' files.
    new CommandLine(worker)
        .setUnmatchedArgumentsAllowed(true)
        .setExpandAtFiles(false)
        .parseArgs(values.workerOptions().toArray(String[]::new));
    List<Bytes> command = values.command().stream().map(Bytes::utf8).toList();
    if (options.items.haveColumns() || new JsonFields(worker.settings(), command).areExpected()) {
      worker.setIfAbsent(JobSettings.COLUMNS, true);
    }
    SettingsCheck.run(worker.values(), values.command(), Naming.FLAG, SettingOptions::refuse);
    HandlerSettings handler = worker.settings();
    return new Work(
        handler,
        command,
        // Without COMMAND, another compose file may have replaced the sample's command.
        command.isEmpty()
            ? CommandReading.NONE
            : CommandReading.of(handler, command, context.env()),
        options.items.key,
        options.results.destinations(context));
  }
}
