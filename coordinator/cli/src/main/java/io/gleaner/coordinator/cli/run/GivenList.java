package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.Fill;
import io.gleaner.coordinator.control.FillRequest;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.ListInput;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.Rerun;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.RunRequest;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.ledger.InputRule;
import io.gleaner.notation.JobName;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The list that the options of {@code run} or {@code fill} name.
 *
 * @param endCheck throws if the input has only ended because its writer was interrupted
 * @param fromQueue the messages that take the place of this list, if there are any
 */
record GivenList(
    FillOptions options,
    JobName job,
    CliContext context,
    Runnable endCheck,
    @Nullable MessageList fromQueue)
    implements ListInput {
  /**
   * Returns the request that opens the Job, and lets the item options know what becomes of the
   * list.
   */
  RunRequest request(JobServers servers, String role, RerunOptions wanted, StopToken stop) {
    keepKey(servers);
    Rerun rerun = new Rerun(wanted, input(), options.endListener(), stop);
    options.items.planned = rerun::isPlanned;
    options.items.comparedFiles = rerun::hasComparedFiles;
    return rerun.request(servers, role, options.job.queueType);
  }

  /** Opens the Job of a fill, and lets the item options know what has become of the list. */
  Fill openFill(JobServers servers, FillRequest request, StopSignal stop) {
    keepKey(servers);
    Fill fill =
        Fill.open(servers, request, options.job.queueType, input(), options.endListener(), stop);
    options.items.planned = fill::isPlanned;
    return fill;
  }

  /** Returns the messages, or else this list. */
  ListInput input() {
    return fromQueue != null ? fromQueue : this;
  }

  private void keepKey(JobServers servers) {
    if (!options.items.keyColumns().isEmpty()) {
      JobFiles.keepKey(servers.folder(), options.items.keyColumns());
    }
  }

  @Override
  public InputRule wantedRule() {
    return options.items.rule();
  }

  @Override
  public void follow(InputRule rule) {
    options.items.follow(rule, context);
  }

  @Override
  public ItemCursor read(boolean hasResults) {
    return options.items.readAll(
        context,
        bytes -> {
          endCheck.run();
          CommonOptions.require(
              bytes > 0 || !hasResults,
              "The input is empty, as when the program that writes it has failed: job %s keeps its list and its results. If no item is left of the list, give an empty file with -a."
                  .formatted(job));
        });
  }

  @Override
  public boolean isLeftOut() {
    return options.items.leavesInputOut();
  }

  @Override
  public boolean mayBeRenumbered() {
    return true;
  }

  @Override
  public boolean isTyped() {
    return options.items.typed();
  }

  @Override
  public boolean canReadAgain() {
    return options.items.canReadAgain();
  }

  @Override
  public Optional<Path> resultFile() {
    return options.results.jsonLines();
  }
}
