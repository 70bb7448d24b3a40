package io.gleaner.coordinator.cli.run;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.cli.options.SweepSigns;
import io.gleaner.coordinator.client.JobServers;
import io.gleaner.coordinator.client.Verdict;
import io.gleaner.coordinator.description.JobParameters;
import io.gleaner.coordinator.fill.Filler;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.launch.WorkerBackend;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.report.FailureTally;
import io.gleaner.coordinator.runner.JobRun;
import io.gleaner.coordinator.runner.PollingLoop;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.LedgerSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "fill",
    description = "Publish a Job's items to the queue and seal the Job, without starting workers.",
    footer = {
      "  gleaner fill --job thumbs --items names.txt",
      "  find . -name '*.png' -print0 | gleaner fill --job thumbs -0",
      "  gleaner fill --job thumbs ::: a.png b.png c.png",
      "  gleaner fill --job thumbs -a names.txt --follow --results out.jsonl"
    })
public final class FillCommand extends CommonOptions implements Callable<Integer> {
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  @Option(names = "--job", required = true, paramLabel = "NAME", description = "The job's name.")
  private JobName job;

  @Option(
      names = "--no-seal",
      description = "Leave the Job unsealed, so that more items can be added later.")
  private boolean noSeal;

  @Option(
      names = "--missing",
      description =
          "Publish all unfinished items again, for example after the queue was purged. Duplicate messages are harmless.")
  private boolean missing;

  @Option(
      names = "--follow",
      description =
          "Show progress and results until the Job ends, then exit with 0 if it completed or 3 if it failed. You must start the workers separately.")
  private boolean follow;

  @Mixin private final FillOptions options = new FillOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "::: ITEM",
      arity = "0..*",
      description =
          "Items given as arguments, as in gleaner run. Use :::: FILE to read them from a file.")
  private final List<String> sweep = new ArrayList<>();

  @Override
  public Integer call() {
    if (!sweep.isEmpty()) {
      String first = sweep.get(0);
      require(SweepSigns.indexIn(sweep) == 0, "unexpected argument '%s'.".formatted(first));
    }
    ItemOptions items = options.items;
    items.fitWorkers(cluster.takeMaxArgs(), 1);
    items.combine(sweep);
    options.check();
    options.job.check();
    require(
        !(follow && noSeal),
        "--follow waits for the job's end, and with --no-seal it has none: leave one out.");
    require(
        follow || !options.results.given(),
        "--results, --keep-order, --tag and --joblog say where results go: add --follow, or"
            + " collect them with gleaner results.");
    require(
        !(noSeal && items.update),
        "--update takes the whole list, and with --no-seal more will come: leave one out.");
    require(follow || !options.page.wanted(), "--ui shows a job up to its end: add --follow.");
    require(
        follow || !cluster.isGiven(),
        "--on kubernetes says whose workers to watch: add --follow, or leave it out.");
    require(
        follow || (options.endListener() == null && !options.metrics.given()),
        "--on-end, --on-end-url and --metrics are for who stays until the end: add --follow.");
    items.check(context, first -> {});
    Interruption interruption = Interruption.listen(context, LONGEST_STOP, this::exitMessage);
    return interruption.runWithExitMessage(() -> run(interruption)).code();
  }

  private String exitMessage() {
    return "interrupted; what is published is kept%s. Resume with the same command and the same input."
        .formatted(follow ? ", and the workers continue" : "");
  }

  private ExitCode run(Interruption interruption) {
    LedgerSpec spec =
        options.job.policy().ledgerSpec(JobParameters.text(options.items.format()), Chunk.SIZE);
    try (JobServers servers = locator().shared(job);
        JobRun open =
            new ListUpdate(
                    options, servers, context, interruption, Optional.empty(), Optional.empty())
                .open("fill", spec, false)) {
      JobSession session = open.session();
      ForegroundRun run = new ForegroundRun(options, context, open, interruption);
      try (ItemSource input = run.open()) {
        session.lead(run.files);
        interruption.during(run.progress, () -> {});
        if (!follow) {
          return fill(run.filler(input), run);
        }
        if (session.summary().ended() && !options.items.typed()) {
          run.filler(input).requireSameInput();
        }
        return run.tellEnd(follow(run, input, servers), () -> "the same command.");
      }
    }
  }

  private ExitCode fill(Filler filler, ForegroundRun run) {
    filler.whenMarked(run.progress::filling);
    Filler.FillResult filled;
    try {
      filled = filler.fill(!noSeal);
      if (missing && filled.complete()) {
        filler.publishMissing("As you asked, %s");
      }
    } finally {
      run.progress.end();
    }
    if (!filled.complete()) {
      return run.interruption.code;
    }
    String items = Texts.count(filled.items(), "item");
    context.say("job %s has %s and is %ssealed.".formatted(job, items, noSeal ? "not " : ""));
    return ExitCode.COMPLETE;
  }

  private ExitCode follow(ForegroundRun run, ItemSource input, JobServers servers) {
    WorkerBackend workers =
        (open, listener) -> cluster.workers(servers, run.session, seen -> Optional.empty());
    try (Results collected = results(run)) {
      FailureTally failures = run.failures(collected);
      PollingLoop.End end = run.work(input, collected, workers, line -> {});
      // A reader that closed the pipe early is no failure, unless a signal killed it.
      if (!end.job().view().isOver() || (!end.shown() && run.interruption.signalled())) {
        return run.interruption.code;
      }
      failures.summary(end.job().failed()).ifPresent(context::say);
      context.say(Verdict.sentence(end.job()));
      return Verdict.exitCode(end.job());
    }
  }

  /**
   * Opens the destinations of results. If they are refused, as when they hold an earlier Job's
   * results, a Job that was just created is deleted again.
   */
  private Results results(ForegroundRun run) {
    try {
      ResultOptions.ShownJob shown = ResultOptions.ShownJob.of(run.files, context);
      // The next --update needs this machine's own log of what was done.
      return options.items.update
          ? options.results.openForRun(shown)
          : options.results.openForFill(shown);
    } catch (RuntimeException e) {
      if (run.session.opened().created()) {
        run.session.delete();
      }
      throw e;
    }
  }
}
