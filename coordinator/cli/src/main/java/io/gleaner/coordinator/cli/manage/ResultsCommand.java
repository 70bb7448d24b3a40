package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ResultAccess;
import io.gleaner.coordinator.control.ResultReader;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.coordinator.store.AbsentOutputFiles;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "results",
    description = {
      "Print a Job's results so far.",
      "The exit code is 3 if the Job has failed, 1 if it is unfinished or a result is missing, and 2 if the results do not all come from the current command of its workers."
    },
    footer = {
      "  gleaner results thumbs --tag",
      "  gleaner results thumbs --results out.jsonl --follow"
    })
public final class ResultsCommand extends CommonOptions implements Callable<Integer> {
  private static final int MAX_REASONS = 3;
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  @Mixin private final ResultOptions options = new ResultOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The Job's name.")
  private JobName job;

  @Option(names = "--follow", description = "Keep printing new results until the Job ends.")
  private boolean follow;

  @Option(
      names = "--take-over",
      description =
          "Fetch the uncollected results and their files to this machine, even if the Job's results are normally collected elsewhere. The Job's coordinator then gets these results only if it can read this machine's files.")
  private boolean takeOver;

  @Override
  public Integer call() {
    options.check();
    if (!follow) {
      return show(new StopSignal()).code();
    }
    // Signals are handled so that the lead is released. Otherwise the next command would wait for
    // it to expire.
    Interruption interruption =
        Interruption.listen(context, LONGEST_STOP, () -> "interrupted; what is collected is kept.");
    return interruption.over(() -> show(interruption.stop)).code();
  }

  private ExitCode show(StopSignal stop) {
    try (ResultReader reader =
        new ResultReader(
            locator(),
            job,
            new ResultAccess.Wish(follow, takeOver),
            options.forReader(
                context, Screen.NONE, results -> results.outputs().allowReadingStoredList()),
            (servers, session) -> cluster.workers(servers, session, seen -> Optional.empty()))) {
      reader.whenRead((session, summary) -> reportUnfinished(summary, reader.log()));
      ExitCode code = reader.read(stop);
      ResultLog log = reader.log();
      if (log != null && locator().configured().isPresent()) {
        AbsentOutputFiles.describe(log).ifPresent(context::say);
      }
      ExitCode checked =
          reader
              .gap()
              .map(gap -> options.report(gap, reader.recovery(), code, context))
              .orElse(code);
      return reader.otherWork().isPresent()
          ? Verdict.ofOtherWork(job, checked, context::sayError)
          : checked;
    }
  }

  /** Says how many items have no successful result, so that a part is not taken for the whole. */
  private void reportUnfinished(JobSnapshot summary, @Nullable ResultLog log) {
    if (summary.spec().discardsResults()) {
      context.say(
          "job %s has no results, because it was %s. For its progress, run: gleaner status %1$s"
              .formatted(
                  job,
                  summary.submission().isPresent()
                      ? "submitted"
                      : "started with --discard-results"));
    }
    long open = summary.unfinished();
    List<String> parts = new ArrayList<>();
    if (summary.failed() > 0) {
      parts.add(Texts.count(summary.failed(), "item") + " failed");
    }
    if (open > 0) {
      parts.add(Texts.count(open, "item") + (open == 1 ? " has" : " have") + " not ended");
    }
    if (summary.total() < 0) {
      parts.add("more items may come");
    }
    if (!parts.isEmpty()) {
      context.say("in job %s, %s.".formatted(job, String.join(", and ", parts)));
    }
    if (summary.failed() > 0) {
      List<String> reasons = log == null ? List.of() : reasonsOfRetractions(log);
      reasons.forEach(context::say);
      context.say(
          "gleaner dead-letters %1$s shows the details. %2$s, run: gleaner retry %1$s"
              .formatted(
                  job, reasons.isEmpty() ? "To try again" : "After you have removed the cause"));
    }
  }

  /** Explains the first failures that no worker has reported, because the command had succeeded. */
  private static List<String> reasonsOfRetractions(ResultLog log) {
    List<String> reasons = new ArrayList<>();
    log.read(
        0,
        entry -> {
          if (reasons.size() < MAX_REASONS && entry.outcome().mayRetract() && log.isNewest(entry)) {
            ItemResult result = log.numbering().toLedger(entry.outcome());
            reasons.add(
                "%s has failed: %s"
                    .formatted(new WorkItem(result.index(), result.item()), result.error()));
          }
        });
    return reasons;
  }
}
