package io.gleaner.coordinator.cli.run;

import io.gleaner.config.JobValues;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.control.Fill;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.RedoRecord;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.lifecycle.RunEnd;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Shows the filling of a Job whose workers others start, and works out the exit code. */
final class ForegroundFill extends Foreground {

  /** How long to wait for the first report of the workers that were started with this command. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(30);

  private final Fill fill;
  private final JobValues values;
  private @Nullable FollowedWorkers followed;
  private long reportsReadTo;
  private long nextCheckNanos = System.nanoTime();

  ForegroundFill(
      FillOptions options,
      CliContext context,
      Fill fill,
      Interruption interruption,
      @Nullable MessageList messages) {
    super(options, context, fill.run(), interruption, messages, ItemResult::item);
    this.fill = fill;
    this.values = context.jobValues();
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
    String items = Texts.count(run.session().spec().keptItems() + filled.items(), "item");
    context.remark(
        "job %s has %s and is %ssealed."
            .formatted(run.session().job(), items, seal || wasSealed() ? "" : "not "));
    fill.nothingRan().ifPresent(context::say);
    return unlessOversized(ExitCode.COMPLETE);
  }

  private boolean wasSealed() {
    return run.session().opened().total() >= 0;
  }

  @Override
  ItemSource openItems(JobFiles files) {
    return fill.openInput(files).orElseGet(() -> openItems(files, /* mayGrow= */ !wasSealed()));
  }

  @Override
  public FrontEnd frontEnd() {
    return context.frontEndOfFill();
  }

  /** Returns the error for another input with advice that {@code fill} can follow. */
  GleanerException advise(OtherInputException error, boolean seal) {
    if (options.items.fromQueue()) {
      return MessageList.changedLog(error);
    }
    if (wasSealed() && !seal) {
      return error.advising(
          "The job is sealed, so no items can be added. Give the whole list with --update instead of --no-seal, or %s for a new job."
              .formatted(frontEnd().word(Remedy.ANOTHER_NAME)));
    }
    if (wasSealed() || options.sortsItems() || run.files().haveEarlier()) {
      return error;
    }
    String toAdd =
        "To add items, give the earlier items followed by the new ones, as in: cat earlier new | gleaner fill --job %s"
            .formatted(run.session().job());
    return seal
        ? GleanerException.configuration(
            GleanerException.messageFor(frontEnd(), error) + " " + toAdd, error)
        : error.advising(toAdd + " --no-seal");
  }

  /** Publishes the items, and shows the results until the Job has ended. */
  ExitCode follow(WorkerBackend workers) {
    start();
    boolean created = run.session().opened().created();
    if (!created) {
      skipEarlierReports();
    }
    warnOfEarlierRounds();
    FollowedWorkers reports = new FollowedWorkers(context);
    followed = reports;
    Optional<String> stale =
        run.startFollowing(this, ComposeWork.of(options, context), fill.keepsResults());
    RunEnd end = run.follow(this, workers);
    if (end.job().view().isOver() && !interruption.stop.requested()) {
      // Only with --update do those workers wait for this command, and so report after it has
      // begun.
      boolean awaitsWorkers = options.items.update && startsWithWorkers();
      boolean compared =
          run.workWatch()
              .awaitComparison(
                  this, awaitsWorkers ? REPORT_TIMEOUT : Duration.ZERO, interruption.stop);
      reports.show(newReports());
      // Uncollected results may be those of workers that were started together with this command.
      Optional<String> nothingRan =
          fill.nothingRan()
              .filter(it -> !startsWithWorkers() || fill.found().waitingResults() == 0);
      if (nothingRan.isPresent()) {
        context.say(nothingRan.get());
      } else if (!compared && (!created || awaitsWorkers || end.job().done() > 0)) {
        earlierResults().ifPresent(context::say);
      }
    }
    ExitCode ofJob = end(verdict(end), end.shown(), () -> "the same command.");
    ExitCode code = stale.map(finding -> reportStale(finding, ofJob)).orElse(ofJob);
    if (isDelivered(end)) {
      new RedoRecord(run.session()).finishFollowing();
    }
    if (values.isCompose() && code == ExitCode.JOB_FAILED) {
      context.say(
          "to run the failed items again, %srepeat the line that started the Job."
              .formatted(
                  options.items.update ? "" : frontEnd().word(Remedy.ACCEPT_LIST) + ", and "));
    }
    return code;
  }

  /**
   * Reports the results whose files have changed, and then returns no code of success. Refusing the
   * Job at the start would leave its workers waiting for items.
   */
  private ExitCode reportStale(String finding, ExitCode code) {
    String job = run.session().job().value();
    context.sayError(
        "Job %s has results from an earlier start, but %s. To run all items again, %s. To keep the results, %s."
            .formatted(
                job,
                finding,
                frontEnd().word(Remedy.REDO_ALL),
                frontEnd().word(Remedy.acceptWorkers(job))));
    return code == ExitCode.COMPLETE ? ExitCode.USAGE : code;
  }

  /** A program behind the pipe would act on the results of each round again in every later one. */
  private void warnOfEarlierRounds() {
    StateFolder folder = run.files().folder();
    String told = StateEntry.TOLD_OF_ROUNDS.fileName();
    if (options.items.fromQueue()
        && options.results.toPipe()
        && run.session().spec().keptItems() > 0
        && folder.note(told).isEmpty()) {
      context.say(
          "on a pipe, fill --follow prints the results of earlier rounds too, now and in every later round. To get only the new results, use gleaner run --update.");
      folder.write(told, "yes");
    }
  }

  private boolean startsWithWorkers() {
    return values.startsWorkers() || frontEnd() == FrontEnd.OVERLAY;
  }

  /** Returns whether repeating this command could deliver no more of the Job's end. */
  private boolean isDelivered(RunEnd end) {
    return end.job().view().isOver()
        && !interruption.signalled()
        && (options.endListener() == null || run.session().summary().told());
  }

  /** Says that results are older than this command, which does not know what has made them. */
  private Optional<String> earlierResults() {
    return Optional.of(fill.found())
        .filter(job -> job.doneOfList() > 0 && !fill.continuesRedo() && !options.items.fromQueue())
        .map(job ->
            "job %s was begun earlier, so only its unfinished items ran. %s"
                .formatted(job.job(), fill.howToRedo()));
  }

  @Override
  void observe(JobSnapshot job) {
    if (followed == null
        || interruption.stop.requested()
        || System.nanoTime() - nextCheckNanos < 0) {
      return;
    }
    nextCheckNanos = System.nanoTime() + FollowedWorkers.INTERVAL.toNanos();
    followed.show(newReports());
    followed.check(job.lacksWorkers());
    if (values.startsWorkers() && followed.areGone()) {
      throw GleanerException.configuration(
          "Job %s has no worker left; docker compose logs worker shows their output. Check COMMAND, COMMAND_IMAGE, WORKER_OPTIONS and WORKER_MEMORY, and start the Job again. Finished items are kept."
              .formatted(job.job()));
    }
  }

  /** Skips the reports from before this command, whose causes may have been corrected since. */
  private void skipEarlierReports() {
    newReports();
  }

  private List<WorkerReport> newReports() {
    ByteStreams.Slice slice =
        run.session().calls().streams(streams -> WorkerReport.read(streams, reportsReadTo));
    reportsReadTo = slice.end();
    return WorkerReport.parse(slice);
  }

  private Filler start() {
    Filler filler = fill.start(this);
    interruption.during(progress, () -> {});
    return filler;
  }

  private ExitCode verdict(RunEnd end) {
    // A reader that closed the pipe early is no failure, unless a signal killed it.
    if (!end.job().view().isOver() || (!end.shown() && interruption.signalled())) {
      return interruption.code;
    }
    summarizeFailures(end.job());
    context.summarize(end.job(), Verdict.sentence(end.job()));
    return Verdict.exitCode(end.job());
  }

  @Override
  public Results openResults(JobFiles files) {
    options
        .results
        .jsonLines()
        .ifPresent(file -> new RedoRecord(run.session()).makeRoomIn(file, files));
    // The next --update needs this machine's own log of what was done.
    return options.items.update ? delivery.openForRun() : delivery.openForFill();
  }

  /** These notices are never a worker's own lines, so the commands in them can be adapted. */
  @Override
  public void workerNotice(String sentence) {
    context.say(sentence);
  }
}
