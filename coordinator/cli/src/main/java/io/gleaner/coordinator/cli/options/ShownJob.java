package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.util.function.Function;

/**
 * The Job whose results are shown, the screen that they share with the progress line, and each
 * item's command.
 */
public record ShownJob(
    JobFiles files, CliContext context, Screen screen, Function<ItemResult, Bytes> command) {}
