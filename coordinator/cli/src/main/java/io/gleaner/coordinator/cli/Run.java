package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.fill.ItemSource;
import io.gleaner.coordinator.launch.WorkerListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.page.PageServer;
import io.gleaner.coordinator.page.Watched;
import io.gleaner.coordinator.picture.JobHistory;
import io.gleaner.coordinator.picture.JobPicture;
import io.gleaner.coordinator.report.Failures;
import io.gleaner.coordinator.report.JobMetrics;
import io.gleaner.coordinator.report.OutputPrinter.Screen;
import io.gleaner.coordinator.report.Progress;
import io.gleaner.coordinator.report.Results;
import io.gleaner.coordinator.report.Summary;
import io.gleaner.coordinator.report.Terminal;
import io.gleaner.coordinator.runtime.Collector;
import io.gleaner.coordinator.runtime.Filler;
import io.gleaner.coordinator.runtime.JobFiles;
import io.gleaner.coordinator.runtime.JobRunner;
import io.gleaner.coordinator.runtime.JobSession;
import io.gleaner.coordinator.runtime.JobWatch;
import io.gleaner.coordinator.runtime.QueueAccess;
import io.gleaner.coordinator.runtime.StopSignal;
import io.gleaner.coordinator.runtime.StoppedException;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSummary;
import io.gleaner.metrics.MetricsServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One foreground run of a Job that is open, to its verdict.
 *
 * @param ended whether the Job has ended, and this was told
 */
record Run(
    FillOptions options,
    JobServers servers,
    QueueAccess queue,
    JobSession session,
    JobFiles files,
    Interruption interruption,
    Progress progress,
    AtomicBoolean ended) {
  interface Workers extends BiFunction<Run, WorkerListener, WorkerPool> {}

  static Run of(
      FillOptions options,
      JobServers servers,
      QueueAccess queue,
      JobSession session,
      Interruption interruption) {
    JobFiles files = servers.files(session.uid()).prepare();
    Progress progress = options.progress.of(servers.context());
    return new Run(
        options, servers, queue, session, files, interruption, progress, new AtomicBoolean());
  }

  ExitCode run(Function<WorkItem, Bytes> lines, Workers workers) {
    long began = System.nanoTime();
    session.lead();
    JobSummary before = session.summary();
    ResultOptions.ShownJob shown =
        new ResultOptions.ShownJob(
            files,
            servers.context(),
            screen(),
            outcome -> lines.apply(new WorkItem(outcome.index(), outcome.item())));
    try (Results collected = options.results.openForRun(shown)) {
      Failures failures = failures(collected);
      ExitCode code;
      if (Verdict.ended(before)) {
        if (!options.items.typed()) {
          // Whoever gives another input under this name must not be told that it is done.
          try (ItemSource input = open()) {
            filler(input).requireSameInput();
          }
        }
        boolean whole = Collector.showAll(session, collected);
        code = unlessUnread(endedBefore(before), whole);
      } else {
        try (ItemSource input = open()) {
          JobRunner.End end = work(filler(input), collected, workers, progress::tell);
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
    return options.items.open(files, servers.context(), interruption::checkEnd);
  }

  Filler filler(ItemSource input) {
    return new Filler(session, queue, input, files, interruption.stop, progress::tell);
  }

  Failures failures(Results collected) {
    Failures failures = new Failures(progress::tell, session::errorTail);
    collected.tell(failures);
    return failures;
  }

  /** Has the Job filled, worked on and collected, as {@link JobRunner} does, and watched. */
  JobRunner.End work(Filler filler, Results results, Workers workers, Consumer<String> notices) {
    StopSignal stop = interruption.stop;
    JobRunner runner =
        new JobRunner(
            session, stop, (job, total) -> progress.update(job, total, filler.checked()), notices);
    JobMetrics text = new JobMetrics();
    try (Page watched = Page.serve(this, results, filler);
        ProgressDetails details = ProgressDetails.show(progress, session, results);
        MetricsServer answering = options.metrics.serve(() -> text.text(runner.seen()));
        WorkerPool pool = workers.apply(this, runner)) {
      interruption.during(progress, pool::killAll);
      try {
        return runner.run(filler, results, pool);
      } catch (StoppedException e) {
        if (servers.own()) {
          // The ledger is gone, and nobody else could take what workers would still finish.
          pool.killAll();
        }
        throw e;
      }
    } finally {
      progress.end();
    }
  }

  /**
   * A reader in our pipeline may have died of the same Ctrl-C, with results in the pipe: a Job that
   * has ended is then no success yet. {@code | head} has what it wanted.
   */
  private ExitCode unlessUnread(ExitCode verdict, boolean whole) {
    boolean missed =
        whole
            ? interruption.stop.requested()
                && options.results.toStandardOutput()
                && Terminal.isStandardOutputPiped()
            : !ended.get() || interruption.signalled();
    return missed ? interruption.code : verdict;
  }

  /** Whether an error refuses this Job, of which nothing was done yet. */
  boolean isRefused(GleanerException error) {
    if (error.kind() != ErrorKind.CONFIGURATION
        || !session.opened().created()
        || files.haveEarlier()) {
      return false;
    }
    JobSummary job = session.summary();
    return job.done() + job.failed() == 0;
  }

  /** Results and progress share a screen when both go to the terminal, be it through a pipe. */
  private Screen screen() {
    if (!options.results.toStandardOutput() || !Terminal.isStandardError()) {
      return Screen.NONE;
    }
    boolean piped = Terminal.isStandardOutputPiped();
    return Terminal.isStandardOutput() ? progress : piped ? progress.pipe() : Screen.NONE;
  }

  private ExitCode endedBefore(JobSummary summary) {
    say(Verdict.sentence(summary) + " Nothing was run.");
    ended.set(true);
    if (options.results.toStandardOutput() && Terminal.isStandardOutput()) {
      say("gleaner results %s shows its results again.".formatted(session.job()));
    }
    if (Verdict.exitCode(summary) == ExitCode.JOB_FAILED) {
      say(
          "gleaner retry %s puts its failed items back, gleaner delete %s forgets it."
              .formatted(session.job(), session.job()));
    }
    return Verdict.exitCode(summary);
  }

  private ExitCode verdict(JobSummary before, JobSummary end, Failures failures, long began) {
    if (end.failed() > 0) {
      failures.summary(end.failed()).ifPresent(this::say);
      String again =
          options.items.update
              ? "The same command tries again."
              : "To try again: gleaner retry %s, then the same run with --job %s."
                  .formatted(session.job(), session.job());
      say("gleaner dead-letters %s tells more. %s".formatted(session.job(), again));
    }
    long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
    // That nothing of the list was left has been said.
    if (end.total() != 0 || !files.haveEarlier()) {
      say(Summary.of(end, before.done() + before.failed(), millis));
    }
    ended.set(Verdict.ended(end));
    boolean stopped = !ended.get() && interruption.stop.requested();
    return stopped ? interruption.code : Verdict.exitCode(end);
  }

  private void say(String sentence) {
    servers.context().say(sentence);
  }

  private static final class Page implements Watched, AutoCloseable {
    private final Run run;
    private final JobWatch watch;
    private @Nullable PageServer page;
    private volatile boolean over;

    private Page(Run run, JobWatch watch) {
      this.run = run;
      this.watch = watch;
    }

    /** Serves the page from now on, if it is wanted; the run has not begun to collect. */
    static @Nullable Page serve(Run run, Results results, Filler filler) {
      PageOptions options = run.options().page;
      if (!options.wanted()) {
        return null;
      }
      JobHistory history = new JobHistory();
      // Those of earlier runs; from here on it hears of each as it is collected.
      results.recall(history);
      results.tell(history);
      Page watched = new Page(run, new JobWatch(run.session(), filler::total, () -> history));
      PageServer page = options.serve(watched, run.servers().context());
      watched.page = page;
      run.progress().tell("watch it at " + page.link());
      return watched;
    }

    @Override
    public Sight look(String at) {
      boolean last = over;
      JobPicture picture = watch.share(last);
      return new OfJob(picture, last ? List.of() : actions(picture), last);
    }

    private static List<String> actions(JobPicture picture) {
      List<String> actions = new ArrayList<>();
      if (!picture.job().view().phase().terminal()) {
        if (picture.job().failed() > 0) {
          actions.add("retry");
        }
        actions.add(picture.job().view().suspended() ? "resume" : "suspend");
        actions.add("stop");
      }
      return actions;
    }

    @Override
    public String act(String at, String action, int count) {
      switch (action) {
        case "suspend" -> run.session().suspend(true);
        case "resume" -> run.session().suspend(false);
        case "retry" -> {
          run.session().retry();
          return "What has failed is put back.";
        }
        case "stop" -> run.interruption().stop.request();
        default -> throw GleanerException.configuration("A run cannot be told to " + action + ".");
      }
      return "";
    }

    /** Lets those who watch see the end. */
    @Override
    public void close() {
      over = true;
      if (page != null) {
        if (!run.interruption().stop.requested()) {
          page.awaitLastLook();
        }
        page.close();
      }
    }
  }
}
