package io.gleaner.coordinator.cli;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.report.Results;
import io.gleaner.coordinator.runtime.Collector;
import io.gleaner.coordinator.runtime.JobFiles;
import io.gleaner.coordinator.runtime.JobRunner;
import io.gleaner.coordinator.runtime.JobSession;
import io.gleaner.coordinator.runtime.StopSignal;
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
final class ResultsCommand extends CommonOptions implements Callable<Integer> {
  private static final Duration LOOK = Duration.ofMillis(100);
  private static final Duration LOOK_AT_STORE = Duration.ofMillis(300);
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  @Mixin private final ResultOptions options = new ResultOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The job's name.")
  private JobName job;

  @Option(names = "--follow", description = "Go on until the job has ended.")
  private boolean follow;

  @Override
  public Integer call() {
    options.check();
    if (!follow) {
      // Nothing is printed before the ledger is needed for the last time: this can be done again.
      JobServers.use(job, this, servers -> show(servers, new StopSignal()));
      return ExitCode.COMPLETE.code();
    }
    // Whoever comes next would have to wait until the lead of a killed one expires.
    Interruption interruption =
        Interruption.listen(context, LONGEST_STOP, () -> "interrupted; what is collected is kept.");
    return interruption.over(() -> follow(interruption.stop)).code();
  }

  private ExitCode follow(StopSignal stop) {
    try (JobServers servers = JobServers.find(job, this)) {
      return show(servers, stop);
    }
  }

  private ExitCode show(JobServers servers, StopSignal stop) {
    return servers.haveApplied() ? showCollected(servers, stop) : collect(servers, stop);
  }

  /** Its coordinator collects them into a file; they are shown from there, as often as asked. */
  private ExitCode showCollected(JobServers servers, StopSignal stop) {
    Results results = null;
    try (ControlPlane control = servers.control()) {
      while (true) {
        // Read before the results: once the Job has ended, all are there.
        StoredObject object = control.object(ControlPlane.key(job));
        boolean over = object.end().isPresent();
        results = results == null ? open(object) : results;
        if (results != null) {
          results.refresh();
          results.print(over);
        }
        if (over || !follow) {
          boolean failed = follow && object.end().equals(Optional.of(ConditionType.FAILED));
          return failed ? ExitCode.JOB_FAILED : ExitCode.COMPLETE;
        }
        stop.goOnOrThrow(LOOK_AT_STORE);
      }
    } finally {
      if (results != null) {
        results.close();
      }
    }
  }

  /** Null while nothing was collected. */
  private @Nullable Results open(StoredObject object) {
    JobFiles files = ControlPlane.files(object);
    if (files == null) {
      return null;
    }
    require(
        Files.exists(files.results()),
        "The results are not here (%s): ask on the coordinator's machine."
            .formatted(files.results()));
    return options.openAgain(ResultOptions.ShownJob.of(files, context));
  }

  private ExitCode collect(JobServers servers, StopSignal stop) {
    try (JobSession session = servers.attach("results", stop);
        Results results =
            options.openAgain(
                ResultOptions.ShownJob.of(servers.files(session.uid()).takeOver(), context))) {
      JobSummary summary =
          follow && !servers.own() ? awaitEnd(servers, session, stop, results) : session.summary();
      lead(session, results);
      if (summary.ended() && summary.view().quiescent()) {
        Collector.showAll(session, results);
      } else {
        Collector.showNow(session, results);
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
