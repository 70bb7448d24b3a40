package io.gleaner.coordinator.cli.jobs;

import io.gleaner.coordinator.cli.backend.kubernetes.ClusterOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.ControlPlane;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.context.JobServers;
import io.gleaner.coordinator.cli.options.ResultOptions;
import io.gleaner.coordinator.cli.context.Verdict;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.coordinator.collect.Collector;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.runner.JobRunner;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.JobSummary;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "results",
    description = "Show all results of a job that there are, as often as asked.",
    footer = {
      "  gleaner results thumbs --tag",
      "  gleaner results thumbs --results out.jsonl --follow"
    })
public final class ResultsCommand extends CommonOptions implements Callable<Integer> {
  private static final Duration LOOK = Duration.ofMillis(100);
  private static final Duration LOOK_AT_STORE = Duration.ofMillis(300);
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  @Mixin private final ResultOptions options = new ResultOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The job's name.")
  private JobName job;

  @Option(names = "--follow", description = "Go on until the job has ended.")
  private boolean follow;

  /** Open for longer than another process's servers last: so nothing is printed twice. */
  private @Nullable Results opened;

  private String uid = "";
  private ExitCode verdict = ExitCode.COMPLETE;

  @Override
  public Integer call() {
    options.check();
    if (!follow) {
      return show(new StopSignal()).code();
    }
    // Whoever comes next would have to wait until the lead of a killed one expires.
    Interruption interruption =
        Interruption.listen(context, LONGEST_STOP, () -> "interrupted; what is collected is kept.");
    return interruption.over(() -> show(interruption.stop)).code();
  }

  private ExitCode show(StopSignal stop) {
    try {
      JobServers.use(
          job, this, it -> verdict = it.haveApplied() ? read(it, stop) : collect(it, stop));
      return verdict;
    } finally {
      if (opened != null) {
        opened.close();
      }
    }
  }

  /** Its coordinator collects them into a file; they are shown from there, as often as asked. */
  private ExitCode read(JobServers servers, StopSignal stop) {
    try (ControlPlane control = servers.control()) {
      while (true) {
        // Read before the results: once the Job has ended, all are there.
        StoredObject object = control.object(ControlPlane.key(job));
        boolean over = object.end().isPresent();
        JobFiles files = ControlPlane.files(object);
        if (files != null) {
          require(
              opened != null || Files.exists(files.results()),
              "The results are not here (%s): ask on the coordinator's machine."
                  .formatted(files.results()));
          Results collected = open(files);
          collected.refresh();
          collected.print(over);
        }
        if (over || !follow) {
          boolean failed = follow && object.end().equals(Optional.of(ConditionType.FAILED));
          return failed ? ExitCode.JOB_FAILED : ExitCode.COMPLETE;
        }
        stop.goOnOrThrow(LOOK_AT_STORE);
      }
    }
  }

  private Results open(JobFiles files) {
    if (opened == null) {
      opened = options.openAgain(ResultOptions.ShownJob.of(files, context));
      uid = files.uid();
    }
    require(uid.equals(files.uid()), "Job " + job + " was replaced meanwhile: ask again.");
    return opened;
  }

  private ExitCode collect(JobServers servers, StopSignal stop) {
    try (JobSession session = servers.attach("results", stop)) {
      Results results = open(servers.files(session.uid()).takeOver());
      JobSummary summary =
          follow && !servers.own() ? awaitEnd(servers, session, stop, results) : session.summary();
      lead(session, results);
      if (summary.ended() && summary.view().quiescent()) {
        Collector.showAll(session, results);
      } else {
        Collector.showNow(session, results);
      }
      if (results.log().missing() > 0) {
        context.say(
            "not shown: %s that an older version of Gleaner delivered without keeping a copy."
                .formatted(Texts.count(results.log().missing(), "result")));
      }
      if (!follow) {
        return ExitCode.COMPLETE;
      }
      servers.requireRun(summary);
      return Verdict.exitCode(summary);
    }
  }

  private JobSummary awaitEnd(
      JobServers servers, JobSession session, StopSignal stop, Results results) {
    BiConsumer<JobSummary, OptionalLong> looks =
        (seen, total) -> {
          lead(session, results);
          Collector.showNow(session, results);
        };
    try (WorkerPool workers = cluster.workers(servers, session, job -> Optional.empty())) {
      JobSummary end = new JobRunner(session, stop, looks, line -> {}).awaitEnd(workers);
      while (!results.claim() && session.summary().waitingResults() > 0) {
        // Whoever collects them here has not come to the last ones yet.
        stop.goOnOrThrow(LOOK);
      }
      return end;
    }
  }

  /** Only one may collect: another run may have to end first. */
  private void lead(JobSession session, Results results) {
    if (results.claim()) {
      session.lead();
    }
  }
}
