package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.client.Verdict;
import io.gleaner.coordinator.collect.Collector;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.fill.Filler;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.launch.WorkerBackend;
import io.gleaner.coordinator.notify.EndNotice;
import io.gleaner.coordinator.notify.EndNotice.EndListener;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.report.FailureTally;
import io.gleaner.coordinator.report.JobMetrics;
import io.gleaner.coordinator.report.MemoryAdvice;
import io.gleaner.coordinator.report.MissingResults;
import io.gleaner.coordinator.report.Progress;
import io.gleaner.coordinator.report.RunSummary;
import io.gleaner.coordinator.runner.JobRun;
import io.gleaner.coordinator.runner.PollingLoop;
import io.gleaner.coordinator.runner.RunOwner;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSummary;
import io.gleaner.metrics.MetricsServer;
import io.gleaner.options.HandlerSettings;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs an open Job in the foreground: shows its progress and results, and works out the exit code.
 */
final class ForegroundRun {
  final JobSession session;
  final JobFiles files;
  final Progress progress;
  final Interruption interruption;
  private final FillOptions options;
  private final CliContext context;
  private final JobRun run;

  /** Whether the Job has ended and that has been reported. */
  volatile boolean ended;

  /** Receives the Job's state, and how much of its input was compared, several times a second. */
  BiConsumer<JobSummary, OptionalLong> observer = (job, checked) -> {};

  ForegroundRun(FillOptions options, CliContext context, JobRun run, Interruption interruption) {
    this.options = options;
    this.context = context;
    this.run = run;
    this.session = run.session();
    this.files = run.files();
    this.interruption = interruption;
    this.progress =
        options.results.hasClient() ? context.progress().forClient() : options.progress.of(context);
  }

  ExitCode run(Function<WorkItem, Bytes> lines, HandlerSettings handler, WorkerBackend backend) {
    long began = System.nanoTime();
    session.lead(files);
    JobSummary before = session.summary();
    ResultOptions.ShownJob shown =
        new ResultOptions.ShownJob(
            files,
            context,
            options.results.screen(progress),
            outcome -> lines.apply(new WorkItem(outcome.index(), outcome.item())));
    try (Results collected = options.results.openForRun(shown)) {
      FailureTally failures = failures(collected);
      MissingResults.of(collected.log(), before, handler.output()).forEach(progress::tell);
      ExitCode code;
      if (before.ended()) {
        progress.end();
        if (!options.items.typed()) {
          // A user who gives a different input under this name must not be told that it is done.
          try (ItemSource input = open()) {
            filler(input).requireSameInput();
          }
        }
        boolean whole = Collector.showAll(session, collected);
        code = unlessUnread(endedBefore(before), whole);
      } else {
        if (before.view().suspended()) {
          say("the job is suspended: it waits for gleaner resume %s.".formatted(session.job()));
        }
        try (ItemSource input = open()) {
          PollingLoop.End end = work(input, collected, backend, progress::tell);
          if (end.job().ended()) {
            MemoryAdvice.of(collected.log(), handler.resources().memoryBytes())
                .ifPresent(this::say);
          }
          code = unlessUnread(verdict(before, end.job(), failures, began), end.shown());
        }
      }
      if (code == ExitCode.COMPLETE || code == ExitCode.JOB_FAILED) {
        files.noteShown(collected.bytes());
      }
      return code;
    }
  }

  ItemSource open() {
    return options.results.remaining(
        options.items.open(files, context, bytes -> interruption.checkEnd()));
  }

  Filler filler(ItemSource input) {
    return run.filler(input, progress::tell);
  }

  FailureTally failures(Results collected) {
    FailureTally failures = new FailureTally(progress::tell, session::errorTail);
    if (!options.results.hasClient()) {
      collected.tell(failures);
    }
    return failures;
  }

  /** Executes the run, and meanwhile shows its progress, its page and its metrics. */
  PollingLoop.End work(
      ItemSource input, Results results, WorkerBackend backend, Consumer<String> workerNotices) {
    RunOwner listener =
        new RunOwner() {
          @Override
          public void progress(JobSummary job, OptionalLong total) {
            progress.update(job, total, run.checked());
            observer.accept(job, run.checked());
            if (options.job.halt != null) {
              options.job.halt.enforce(session, job, total);
            }
          }

          @Override
          public void notice(String sentence) {
            progress.tell(sentence);
          }

          @Override
          public void workerNotice(String sentence) {
            workerNotices.accept(sentence);
          }
        };
    JobMetrics text = new JobMetrics();
    try (RunPage page =
            options.page.wanted()
                ? new RunPage(this, results, input, it -> options.page.serve(it, context))
                : null;
        ProgressDetails details = ProgressDetails.show(progress, session, results);
        MetricsServer answering = options.metrics.serve(() -> text.text(run.seen()))) {
      interruption.during(progress, run::killWorkers);
      return run.execute(input, results, backend, listener);
    } finally {
      progress.end();
    }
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
   * Sends the {@code --on-end} notification if the Job has ended. Returns the verdict, or an error
   * code if the notification failed.
   */
  ExitCode tellEnd(ExitCode verdict, Supplier<String> again) {
    EndListener listener = options.endListener();
    if (listener == null || (verdict != ExitCode.COMPLETE && verdict != ExitCode.JOB_FAILED)) {
      return verdict;
    }
    // A reader such as head that closes the pipe also requests a stop, which must not cancel the
    // notification.
    boolean left = interruption.stop.requested() && !interruption.signalled();
    StopSignal stop = left ? new StopSignal() : interruption.stop;
    if (new EndNotice(listener, stop, this::say).tell(session)) {
      return verdict;
    }
    if (interruption.signalled()) {
      return interruption.code;
    }
    context.sayVerbatim(
        "the --on-end notification could not be delivered. To try again, run: " + again.get());
    return ExitCode.ERROR;
  }

  /**
   * Returns whether a usage error has hit a Job that this run created and in which no item has
   * ended.
   */
  boolean isRefused(GleanerException error) {
    if (error.kind() != ErrorKind.CONFIGURATION
        || !session.opened().created()
        || files.haveEarlier()) {
      return false;
    }
    JobSummary job = session.summary();
    return job.done() + job.failed() == 0;
  }

  private ExitCode endedBefore(JobSummary summary) {
    say(Verdict.sentence(summary) + " Nothing was run.");
    ended = true;
    if (options.results.toStandardOutput() && Terminal.isStandardOutput()) {
      say("gleaner results %s shows its results again.".formatted(session.job()));
    }
    if (Verdict.exitCode(summary) == ExitCode.JOB_FAILED) {
      say(
          "To try its failed items with this command line, run gleaner retry %1$s and then repeat the command. To discard the job, run gleaner delete %1$s."
              .formatted(session.job()));
    }
    return Verdict.exitCode(summary);
  }

  private ExitCode verdict(JobSummary before, JobSummary end, FailureTally failures, long began) {
    if (end.failed() > 0) {
      failures.summary(end.failed()).ifPresent(this::say);
      String again =
          options.items.update
              ? "The same command tries again."
              : "To try again: gleaner retry %s --run".formatted(session.job());
      say("gleaner dead-letters %s shows the details. %s".formatted(session.job(), again));
    }
    long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
    // An update or --resume that left no items has already said so.
    if (end.total() != 0 || !(files.haveEarlier() || options.results.skipsItems())) {
      say(RunSummary.of(end, before.done() + before.failed(), millis));
    }
    ended = end.ended();
    boolean stopped = !ended && interruption.stop.requested();
    return stopped ? interruption.code : Verdict.exitCode(end);
  }

  private void say(String sentence) {
    context.say(sentence);
  }
}
