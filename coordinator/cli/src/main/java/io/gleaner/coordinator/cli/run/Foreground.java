package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ResultDelivery;
import io.gleaner.coordinator.cli.options.ShownJob;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunEnd;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.coordinator.messages.GivenUpMessages;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.watch.progress.EarlyFailures;
import io.gleaner.coordinator.watch.progress.FailureTally;
import io.gleaner.coordinator.watch.progress.JobMetrics;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.metrics.MetricsServer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What {@code run} and {@code fill} add to the life of a Job: they read the items that the options
 * name, show the progress, the page and the metrics, and react to signals.
 */
abstract class Foreground implements RunOwner {
  final FillOptions options;
  final CliContext context;
  final JobRun run;
  final Interruption interruption;
  final Progress progress;
  private final @Nullable MessageList messages;
  private final FailureTally failures;
  final ResultDelivery delivery;

  Foreground(
      FillOptions options,
      CliContext context,
      JobRun run,
      Interruption interruption,
      @Nullable MessageList messages,
      Function<ItemResult, Bytes> commands) {
    this.options = options;
    this.context = context;
    this.run = run;
    this.messages = messages;
    this.interruption = interruption;
    this.progress = options.progress.of(context, options.results);
    this.delivery =
        new ResultDelivery(
            options.results.plan(),
            new ShownJob(run.files(), context, options.results.screen(progress), commands));
    this.failures =
        new FailureTally(
            run.files()
                .itemNames()
                .numberedBy(index -> run.session().positions().positionOf(index)),
            progress::tell,
            run.session()::errorTail);
  }

  /** Opens the items that the options name. */
  ItemSource openItems(JobFiles files) {
    return openItems(files, /* mayGrow= */ false);
  }

  /** With {@code mayGrow}, a pipe may have further items after all those of an earlier one. */
  final ItemSource openItems(JobFiles files, boolean mayGrow) {
    return options.items.open(files, mayGrow, context, bytes -> interruption.checkEnd());
  }

  @Override
  public FrontEnd frontEnd() {
    return context.frontEnd();
  }

  @Override
  public final ItemSource openInput(JobFiles files) {
    ItemSource input = messages != null ? messages.open(run.session(), files) : openItems(files);
    if (options.sortsItems()
        && !options.results.hasClient()
        && !options.items.canReadAgain()
        && input instanceof Spool pipe
        && !pipe.complete()) {
      context.remark("sorting needs the whole list, so no item starts before the input has ended.");
    }
    return delivery.remaining(input);
  }

  @Override
  public void addDestinations(Results results) {
    delivery.addDestinations(results, /* again= */ false);
    if (run.session().spec().maxFailedItems() == LedgerSpec.UNSET) {
      results.tell(
          new EarlyFailures(
              run.session().spec(), frontEnd(), context::sayLoss, run.session()::errorTail));
    }
    if (!options.results.hasClient()) {
      results.tell(failures);
    }
  }

  @Override
  public final Optional<ColumnRecord.Kind> itemKind() {
    return Optional.of(options.items.kind());
  }

  @Override
  public final boolean comparesInput() {
    return !options.items.typed() && !isPlanned();
  }

  @Override
  public final boolean isPlanned() {
    return options.items.planned.getAsBoolean();
  }

  @Override
  public final List<Path> destinations() {
    return options.results.destinations(context);
  }

  @Override
  public final boolean completesFilesAtEnd() {
    return options.results.endInFiles();
  }

  @Override
  public final RunEnd whileWorking(ItemSource input, Results results, Supplier<RunEnd> work) {
    JobMetrics text = new JobMetrics();
    try (RunPage page =
            options.page.wanted()
                ? new RunPage(
                    run,
                    interruption.stop,
                    input,
                    it -> options.page.serve(it, run.files().folder(), context))
                : null;
        ProgressDetails details = ProgressDetails.show(progress, run, results);
        MetricsServer answering = options.metrics.serve(() -> text.text(run.watched()))) {
      interruption.during(progress, run::killWorkers);
      return work.get();
    } finally {
      progress.end();
    }
  }

  @Override
  public final void progress(JobSnapshot job, OptionalLong total) {
    progress.update(job, total, run.checked());
    observe(job);
    if (options.job.halt != null) {
      options.job.halt.enforce(run.session(), job, total);
    }
  }

  /** Receives the Job's state several times a second. */
  void observe(JobSnapshot job) {}

  @Override
  public final void workerRemark(String sentence) {
    if (!context.quiet()) {
      workerNotice(sentence);
    }
  }

  @Override
  public final void notice(String sentence) {
    progress.tell(sentence);
  }

  /**
   * Checks and completes the results, and sends the {@code --on-end} notification if the Job has
   * ended. Returns the verdict, or an error code if results are missing or the notification failed.
   *
   * @param shown false if the reader of standard output has closed it, and wants no more results
   * @param again returns the command that repeats the notification
   */
  final ExitCode end(ExitCode verdict, boolean shown, Supplier<String> again) {
    boolean ended = verdict == ExitCode.COMPLETE || verdict == ExitCode.JOB_FAILED;
    ExitCode checked = ended && shown ? checkResults(verdict) : verdict;
    ExitCode code = ended ? unlessOtherWork(unlessOversized(checked)) : checked;
    if (verdict == ExitCode.JOB_FAILED && messages != null) {
      adviseOnFailedMessages();
    }
    run.finish();
    EndListener listener = options.endListener();
    if (listener == null || !ended) {
      return code;
    }
    // A reader such as head that closes the pipe also requests a stop, which must not cancel the
    // notification.
    boolean left = interruption.stop.requested() && !interruption.signalled();
    StopSignal stop = left ? new StopSignal() : interruption.stop;
    if (run.tellEnd(listener, stop, context)) {
      return code;
    }
    if (interruption.signalled()) {
      return interruption.code;
    }
    context.sayVerbatim(
        "the --on-end notification could not be delivered. To try again, run: " + again.get());
    return ExitCode.ERROR;
  }

  private void adviseOnFailedMessages() {
    BitSet failed = run.session().failedItems();
    failed.andNot(new GivenUpMessages(run.session()).items());
    if (!failed.isEmpty()) {
      context.say(
          "every later round tries the failed messages again. To give one up, name its number, as in: gleaner cancel %s --item %s"
              .formatted(
                  run.session().job(),
                  run.session().positions().positionOf(failed.nextSetBit(0)) + 1));
    }
  }

  private ExitCode unlessOtherWork(ExitCode code) {
    JobSession session = run.session();
    return session.provenance().needsChoice(session.spec())
        ? Verdict.ofOtherWork(session.job(), code, context::sayError)
        : code;
  }

  /** Reports the messages that were too large to run, and then returns no code of success. */
  final ExitCode unlessOversized(ExitCode code) {
    Optional<String> report = Optional.ofNullable(messages).flatMap(MessageList::reportOversized);
    report.ifPresent(context::sayError);
    return report.isPresent() && code == ExitCode.COMPLETE ? ExitCode.USAGE : code;
  }

  /** Says what has failed in this run, if anything has. */
  final void summarizeFailures(JobSnapshot job) {
    if (job.ended()) {
      failures.readDetails(run.session());
    }
    failures.summary(job.failed()).ifPresent(context::say);
    failures.advice(job.spec()).forEach(context::say);
  }

  private ExitCode checkResults(ExitCode verdict) {
    ResultGap gap = run.findGap();
    // The release that kept no log has delivered those results to this same command.
    return gap.excuse() == ResultGap.Excuse.FIRST_RELEASE
        ? verdict
        : options.results.report(gap, ResultGap.Recovery.REDO, verdict, context);
  }
}
