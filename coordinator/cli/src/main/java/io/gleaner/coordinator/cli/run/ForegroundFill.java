package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunEnd;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.failure.ExitCode;

/** Shows the filling of a Job whose workers others start, and works out the exit code. */
final class ForegroundFill extends Foreground {
  ForegroundFill(FillOptions options, CliContext context, JobRun run, Interruption interruption) {
    super(options, context, run, interruption);
  }

  /**
   * Publishes the items.
   *
   * @param missing whether to publish all unfinished items again
   */
  ExitCode fill(boolean seal, boolean missing) {
    Filler filler = start();
    filler.whenMarked(progress::filling);
    Filler.FillResult filled;
    try {
      filled = filler.fill(seal);
      if (missing && filled.complete()) {
        filler.publishMissing("As you asked, %s");
      }
    } finally {
      progress.end();
    }
    if (!filled.complete()) {
      return interruption.code;
    }
    String items = Texts.count(filled.items(), "item");
    context.say(
        "job %s has %s and is %ssealed.".formatted(run.session().job(), items, seal ? "" : "not "));
    return ExitCode.COMPLETE;
  }

  /** Publishes the items, and shows the results until the Job has ended. */
  ExitCode follow(WorkerBackend workers) {
    Filler unused = start();
    return end(verdict(run.follow(this, workers)), () -> "the same command.");
  }

  private Filler start() {
    Filler filler = run.startFilling(this);
    interruption.during(progress, () -> {});
    return filler;
  }

  private ExitCode verdict(RunEnd end) {
    // A reader that closed the pipe early is no failure, unless a signal killed it.
    if (!end.job().view().isOver() || (!end.shown() && interruption.signalled())) {
      return interruption.code;
    }
    failures.summary(end.job().failed()).ifPresent(context::say);
    context.say(Verdict.sentence(end.job()));
    return Verdict.exitCode(end.job());
  }

  @Override
  Results openDestinations(JobFiles files) {
    ResultOptions.ShownJob shown = ResultOptions.ShownJob.of(files, context);
    // The next --update needs this machine's own log of what was done.
    return options.items.update
        ? options.results.openForRun(shown)
        : options.results.openForFill(shown);
  }

  /** Ignores the notice, because each worker prints its own notices where it was started. */
  @Override
  public void workerNotice(String sentence) {}
}
