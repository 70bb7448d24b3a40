package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.ProgressOptions;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.cli.relaunch.Handover;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.ResultAccess;
import io.gleaner.coordinator.control.ResultReader;
import io.gleaner.coordinator.control.RunElsewhereException;
import io.gleaner.coordinator.control.StoredRun;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkersElsewhere;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.watch.progress.FailureTally;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.CollectingRun;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "attach",
    description = {
      "Show a Job's progress and results until it ends.",
      "The exit code is that of the Job's run.",
      "Ctrl-C ends only this command: the run continues."
    },
    footer = {"  gleaner attach train", "  gleaner attach train --keep-order > scores.txt"})
public final class AttachCommand extends CommonOptions implements Callable<Integer> {
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  /**
   * How long a Job may seem to have no run. A run needs a moment to lead again after Redis
   * restarts.
   */
  private static final Duration RUN_TIMEOUT = Duration.ofSeconds(5);

  @Mixin private final ResultOptions options = new ResultOptions();
  @Mixin private final ProgressOptions progressOptions = new ProgressOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The Job's name.")
  private JobName job;

  @Override
  public Integer call() {
    context = progressOptions.applyTo(context);
    options.check();
    options.watchClient();
    String left = "no longer following job %s; its run was not stopped.".formatted(job);
    Interruption interruption = Interruption.listen(context, LONGEST_STOP, () -> left).quietly();
    Progress progress = progressOptions.of(context, options);
    interruption.during(progress, () -> {});
    try {
      return interruption
          .runWithExitMessage(new Follower(progress, interruption.stop)::follow)
          .code();
    } catch (GleanerException e) {
      progress.end();
      if (e instanceof RunElsewhereException && !options.hasClient()) {
        throw e;
      }
      ExitCode code = context.tell(e, verbose);
      Path log = folder(job).file(Handover.LOG);
      if (Files.exists(log) && !(e instanceof OutputClosedException)) {
        context.sayVerbatim("the messages of its last detached run are in %s.".formatted(log));
      }
      return code.code();
    }
  }

  /** Follows the Job, also when its run ends and takes the embedded servers with it. */
  private final class Follower {
    private final Progress progress;
    private final StopSignal stop;
    private final FailureTally failures;
    private @Nullable JobSession session;
    private @Nullable Results results;
    private @Nullable JobSnapshot last;
    private long runSeenAt = System.nanoTime();
    private boolean collectedElsewhere;

    /** The offset in the log of results up to which failures have been reported. */
    private long tallied;

    Follower(Progress progress, StopSignal stop) {
      this.progress = progress;
      this.stop = stop;
      this.failures =
          new FailureTally(
              JobFiles.itemNames(folder(job)).numberedBy(this::positionOf),
              progress::tell,
              this::errorTail);
    }

    ExitCode follow() {
      locator().reading().use(job, this::followIfElsewhere);
      ExitCode code = collectedElsewhere && last != null ? Verdict.exitCode(last) : read();
      progress.end();
      if (last != null) {
        failures.summary(last.failed()).ifPresent(context::say);
        context.summarize(last, Verdict.sentence(last));
        if (last.failed() > 0) {
          context.say("gleaner dead-letters %s shows the details. %s".formatted(job, toTryAgain()));
        }
      }
      return code;
    }

    private long positionOf(long index) {
      return session == null ? index : session.positions().positionOf(index);
    }

    /** Returns a sentence with the way to run the failed items again. */
    private String toTryAgain() {
      Optional<BatchRun> batch = BatchRun.read(folder(job));
      if (batch.isPresent()) {
        return batch.get().retrySentence();
      }
      // Only a run knows whether its command allows --refresh.
      return StoredRun.read(folder(job)).filter(StoredRun::refreshes).isPresent()
          ? "The command that started the Job tries again."
          : "To try again: gleaner retry " + job + " --run";
    }

    /** Shows only the progress of a run on another machine, which has the results. */
    private void followIfElsewhere(JobServers servers) {
      if (servers.own() || servers.haveApplied()) {
        return;
      }
      try (JobAttachment other = servers.attach("attach", stop)) {
        JobSnapshot seen = other.session().summary();
        List<ResultPlace> places = ResultPlace.of(other.session());
        collectedElsewhere =
            servers.hasRun(seen)
                && !servers.files(seen.uid()).hasLog()
                && (!places.isEmpty()
                    || other.session().calls().streams(CollectingRun::read).isPresent())
                && places.stream().noneMatch(place -> Files.isReadable(place.log()));
        if (collectedElsewhere) {
          progress.tell(
              "showing only the progress, because %s collects the results%s."
                  .formatted(
                      seen.leader(),
                      ResultPlace.newest(places).map(place -> " in " + place.log()).orElse("")));
          try (WorkerPool workers = watch(servers, other.session())) {
            last = other.awaitEnd(workers, stop, (state, total) -> {});
          }
          other.awaitFiles(stop);
        }
      }
    }

    private ExitCode read() {
      try (ResultReader reader =
          new ResultReader(
              locator(),
              job,
              new ResultAccess.Wish(/* follow= */ true, /* takeOver= */ false),
              options.forReader(context, options.screen(progress), opened -> results = opened),
              this::watch)) {
        reader.whenRead((current, state) -> {
          seen(current, state);
          failures.readDetails(current);
        });
        ExitCode code = reader.read(stop);
        ExitCode checked =
            reader.gap().map(gap -> report(gap, reader.recovery(), code)).orElse(code);
        return reader.otherWork().isPresent()
            ? Verdict.ofOtherWork(job, checked, context::sayError)
            : checked;
      }
    }

    /** On another machine, this command is for following the Job, and so keeps its exit code. */
    private ExitCode report(ResultGap gap, ResultGap.Recovery recovery, ExitCode code) {
      ExitCode reported = options.report(gap, recovery, code, context);
      boolean isElsewhere =
          !Files.exists(gap.log()) && gap.places().stream().noneMatch(it -> it.isAt(gap.log()));
      return options.toStandardOutput() && isElsewhere ? code : reported;
    }

    private WorkerPool watch(JobServers servers, JobSession current) {
      return new WorkersElsewhere(
          state -> {
            seen(current, state);
            requireRun(servers, current, state);
            return Optional.empty();
          },
          () -> {});
    }

    private void seen(JobSession current, JobSnapshot state) {
      session = current;
      last = state;
      progress.update(
          state, state.total() < 0 ? OptionalLong.empty() : OptionalLong.of(state.total()));
      if (results != null && !options.hasClient()) {
        tallyNewFailures(results.log());
      }
    }

    /** Reports the failures since the last call, except those that a retry has superseded. */
    private void tallyNewFailures(ResultLog log) {
      long from = Math.max(tallied, log.earlier().bytes());
      tallied =
          log.read(
              from,
              entry -> {
                if (log.isNewest(entry)) {
                  failures.accept(log.numbering().toLedger(entry.outcome()));
                }
              });
    }

    /** Throws once the Job has been without a run and without workers for a while. */
    private void requireRun(JobServers servers, JobSession current, JobSnapshot state) {
      // A submitted Job has no worker between its turns.
      if (current.isLedByAnother(state)
          || state.hasLiveWorkers()
          || state.submission().isPresent()) {
        runSeenAt = System.nanoTime();
      } else if (System.nanoTime() - runSeenAt > RUN_TIMEOUT.toNanos()) {
        runSeenAt = System.nanoTime();
        throw servers.notRunning(state);
      }
    }

    private String errorTail(long index) {
      return session == null ? "" : session.errorTail(index);
    }
  }
}
