package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.backend.kubernetes.server.ClusterServers;
import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.StoredRun;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunEnd;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.coordinator.watch.progress.MemoryAdvice;
import io.gleaner.coordinator.watch.progress.OrderAdvice;
import io.gleaner.coordinator.watch.progress.RunSummary;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shows a Job that this process runs with its own workers, and works out the exit code. */
final class ForegroundRun extends Foreground {
  private final JobSession session;
  private final JobFiles files;

  private final ClientReports reports;
  private final OrderAdvice orderAdvice = new OrderAdvice();

  /** Whether the Job has ended and that has been reported. */
  volatile boolean ended;

  /** Receives the Job's state, and how much of its input was compared, several times a second. */
  BiConsumer<JobSnapshot, OptionalLong> observer = (job, checked) -> {};

  /**
   * Creates the display of an open Job.
   *
   * @param lines returns the command line of an item
   */
  ForegroundRun(
      FillOptions options,
      CliContext context,
      JobRun run,
      Interruption interruption,
      @Nullable MessageList messages,
      Function<WorkItem, Bytes> lines,
      ClientReports reports) {
    super(
        options,
        context,
        run,
        interruption,
        messages,
        outcome -> lines.apply(new WorkItem(outcome.index(), outcome.item())));
    this.session = run.session();
    this.files = run.files();

    this.reports = reports;
  }

  /**
   * Runs the Job to its end, and returns the exit code.
   *
   * @param again returns the command that resumes the Job
   */
  ExitCode run(Work work, Supplier<String> again) {
    HandlerSettings handler = work.handler();
    long began = System.nanoTime();
    JobSnapshot before = run.start(this);
    reports.reportEnds(run, context);
    if (!options.sortsItems() && !options.results.hasClient()) {
      orderAdvice.beginAt(before.now());
      run.results().tell(orderAdvice);
    }
    RunEnd end = run.runToEnd(this);
    if (!before.ended() && end.job().ended() && !run.callsEngine()) {
      MemoryAdvice.of(run.results().log(), handler.resources(), run.results().itemNames())
          .ifPresent(context::remark);
    }
    // No order applies to items that others have added, and a run that stopped early has no last
    // items.
    if (end.job().mark() == end.job().total()
        && end.job().done() + end.job().failed() == end.job().total()) {
      orderAdvice.sentence().ifPresent(context::remark);
    }
    ExitCode verdict =
        before.ended() ? endedBefore(before, work) : verdict(before, end.job(), began, work);
    ExitCode code = unlessUnread(verdict, end.shown());
    if (code == ExitCode.COMPLETE || code == ExitCode.JOB_FAILED) {
      run.noteShown(end.shown());
    }
    ExitCode last = end(code, end.shown(), again);
    if (last == ExitCode.COMPLETE) {
      run.requireOneWork();
    }
    return last;
  }

  @Override
  public Results openResults(JobFiles jobFiles) {
    return delivery.openForRun();
  }

  @Override
  public boolean hasComparedFiles() {
    return options.items.comparedFiles.getAsBoolean();
  }

  @Override
  public boolean refreshes() {
    return options.items.mode() == RerunOptions.Mode.REFRESH;
  }

  @Override
  public boolean updates() {
    return options.items.mode() == RerunOptions.Mode.UPDATE;
  }

  /** The components always write results, whether or not their user wants any. */
  @Override
  public Optional<Path> replacedResults() {
    return frontEnd().isOverlay() ? Optional.empty() : delivery.placeWithOutput();
  }

  @Override
  public boolean extendsInput() {
    return options.items.mayBeLonger();
  }

  @Override
  public void found(JobSnapshot job) {
    if (job.ended()) {
      progress.end();
    } else if (job.view().suspended()) {
      say("the job is suspended: it waits for gleaner resume %s.".formatted(session.job()));
    }
  }

  @Override
  void observe(JobSnapshot job) {
    observer.accept(job, run.checked());
    orderAdvice.running(job.running());
    reports.reportSlots(run, context);
  }

  /** A client of events has asked about all other changes before it started the run. */
  @Override
  public void sourcesChanged(SourceChanges changes) {
    ClientEvents events = context.events();
    if (events == null) {
      super.sourcesChanged(changes);
    } else {
      changes
          .only(Role.IMAGE::equals)
          .all()
          .forEach(it -> events.write("changed", "role", it.role().name(), "name", it.name()));
    }
  }

  @Override
  public void filesLeft(String sentence) {
    if (context.events() == null) {
      notice(sentence);
    } else {
      context.sayLoss(sentence);
    }
  }

  @Override
  public void workerCannotStart(String reason) {
    Optional.ofNullable(context.events()).ifPresent(events -> events.cause(reason));
  }

  /** A failure to delete the Job does not change the exit code. */
  @Override
  public void notDeleted(GleanerException error) {
    say(
        "%s Run gleaner delete %s later to remove what is left."
            .formatted(error.getMessage(), session.job()));
  }

  @Override
  public void kept() {
    ClusterServers.whatIsKept(files.folder()).ifPresent(context::remark);
  }

  /**
   * Returns the interruption's exit code instead of the verdict if results may have been lost in a
   * pipe, whose reader died of the same Ctrl-C. A reader such as {@code head} that left by itself
   * does not count.
   */
  private ExitCode unlessUnread(ExitCode verdict, boolean whole) {
    boolean missed =
        whole
            ? interruption.stop.requested() && options.results.toPipe()
            : !ended || interruption.signalled();
    return missed ? interruption.code : verdict;
  }

  /**
   * Returns whether a usage error has hit a Job that this run created and in which no item has
   * ended.
   */
  boolean isRefused(GleanerException error) {
    if (error.kind() != ErrorKind.CONFIGURATION
        || !session.opened().created()
        || session.spec().hasLineage()
        || files.haveEarlier()) {
      return false;
    }
    JobSnapshot job = session.summary();
    return job.done() + job.failed() + job.continuations() == 0;
  }

  /** Returns whether the Job is deleted when the run ends, so that nothing is left to resume. */
  boolean isDiscarded() {
    return run.isDiscarded();
  }

  private ExitCode endedBefore(JobSnapshot summary, Work work) {
    context.summarize(summary, Verdict.sentence(summary) + " Nothing was run.");
    ended = true;
    if (options.results.toStandardOutput() && Terminal.isStandardOutput()) {
      context.remark("gleaner results %s shows its results again.".formatted(session.job()));
    }
    if (Verdict.exitCode(summary) == ExitCode.JOB_FAILED) {
      say(
          "%s To discard the job, run gleaner delete %s."
              .formatted(toTryAgain(summary, work, /* withThisCommand= */ true), session.job()));
    }
    return Verdict.exitCode(summary);
  }

  private ExitCode verdict(JobSnapshot before, JobSnapshot end, long began, Work work) {
    if (end.failed() > 0) {
      summarizeFailures(end);
      // A retry would use the old cells, and wrong sizes are corrected in the table.
      String again =
          toTryAgain(end, work, /* withThisCommand= */ work.handler().needs().isPerItem());
      say("gleaner dead-letters %s shows the details. %s".formatted(session.job(), again));
    }
    long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
    // An update or --resume that left no items has already said so.
    if (end.total() != 0 || !(files.haveEarlier() || delivery.skipsItems())) {
      context.summarize(end, RunSummary.of(end, before.done() + before.failed(), millis));
    }
    ended = end.ended();
    boolean stopped = !ended && interruption.stop.requested();
    return stopped ? interruption.code : Verdict.exitCode(end);
  }

  /**
   * Returns a sentence with the way to run the failed items again.
   *
   * @param withThisCommand whether the stored command line or the stored items would not do
   */
  private String toTryAgain(JobSnapshot job, Work work, boolean withThisCommand) {
    if (context.frontEnd() == FrontEnd.NIGHTLY) {
      return options.items.mayChange()
          ? "The next night tries again, and so does k8s-manifests/run-job."
          : "The next night is a new Job, and so is one that k8s-manifests/run-job starts.";
    }
    if (job.spec().discardsResults() && !session.job().isGenerated()) {
      return "To try again, repeat the run with --update and without --redo-all.";
    }
    Optional<BatchRun> batch =
        BatchRun.read(files.folder()).filter(it -> BatchRun.isInBatchScript(context.env()));
    if (batch.isPresent() && options.items.mayChange()) {
      return "To try again, %s.".formatted(batch.get().resubmission());
    }
    if (batch.isPresent() && !work.handler().needs().isPerItem()) {
      return batch.get().retrySentence();
    }
    if (options.items.fromQueue()) {
      return "To try again, repeat the run with --refresh and without --until.";
    }
    if (options.items.mayChange()) {
      return "The same command tries again.";
    }
    JobName name = session.job();
    boolean canRefresh =
        !work.isNumbered()
            && !job.spec().discardsResults()
            && job.total() <= job.mark()
            && !run.mayAddItems()
            && !delivery.skipsItems();
    if (canRefresh) {
      return "To try again, also after editing the list, repeat the run with %s--refresh."
          .formatted(name.isGenerated() ? "--job " + name + " " : "");
    }
    if (!withThisCommand
        && StoredRun.read(files.folder(), files.uid())
            .filter(stored -> stored.obstacle().isEmpty())
            .isPresent()) {
      return "To try again: gleaner retry %s --run".formatted(name);
    }
    return "To try again, run gleaner retry %1$s and then repeat the command with --job %1$s."
        .formatted(name);
  }

  private void say(String sentence) {
    context.say(sentence);
  }
}
