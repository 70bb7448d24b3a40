package io.gleaner.coordinator.control;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.backend.WorkerPool;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.service.objects.StoredObject;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the results of a Job from outside its run. It collects them from the ledger if no other
 * process does, and otherwise follows the log that the other process writes.
 */
public final class ResultReader implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration STORE_POLL_INTERVAL = Duration.ofMillis(300);

  private final JobLocator locator;
  private final JobName job;
  private final boolean follow;
  private final Function<JobFiles, Results> opener;
  private final BiFunction<JobServers, JobSession, WorkerPool> workers;

  /**
   * The open results. They stay open when another process's servers end, so that no result is shown
   * twice.
   */
  private volatile @Nullable Results opened;

  private String uid = "";
  private ExitCode verdict = ExitCode.COMPLETE;
  private BiConsumer<JobSession, JobSummary> whenRead = (session, summary) -> {};

  /**
   * Creates a reader that has not connected yet.
   *
   * @param follow whether to continue until the Job has ended
   * @param opener opens the Job's log together with the places that show it
   * @param workers watches the workers that some other process keeps running
   */
  public ResultReader(
      JobLocator locator,
      JobName job,
      boolean follow,
      Function<JobFiles, Results> opener,
      BiFunction<JobServers, JobSession, WorkerPool> workers) {
    this.locator = locator.reading();
    this.job = job;
    this.follow = follow;
    this.opener = opener;
    this.workers = workers;
  }

  /** Sets a listener for the Job's state at the time when its last results have been read. */
  public void whenRead(BiConsumer<JobSession, JobSummary> listener) {
    whenRead = listener;
  }

  /** Reads the results. When following, the returned code says whether the Job is complete. */
  public ExitCode read(StopSignal stop) {
    locator.use(job, it -> verdict = it.haveApplied() ? readApplied(it, stop) : collect(it, stop));
    return verdict;
  }

  /** Returns the log of results, or null before it is open. May be called from any thread. */
  public @Nullable ResultLog log() {
    Results results = opened;
    return results == null ? null : results.log();
  }

  private Results open(JobFiles files) {
    Results results = opened;
    if (results == null) {
      results = opener.apply(files);
      opened = results;
      uid = files.uid();
    }
    GleanerException.refuseIf(
        !uid.equals(files.uid()),
        "Job " + job + " was replaced by a new job of the same name. Run the command again.");
    return results;
  }

  /**
   * Prints an applied Job's results from the file into which its coordinator collects them. They
   * can be read any number of times.
   */
  private ExitCode readApplied(JobServers servers, StopSignal stop) {
    try (ControlPlane control = servers.control()) {
      while (true) {
        // Read the Job's state before its results: if it has ended, the results are then complete.
        StoredObject object = control.object(ControlPlane.key(job));
        boolean over = object.end().isPresent();
        JobFiles files = ControlPlane.files(object);
        if (files != null) {
          GleanerException.refuseIf(
              opened == null && !Files.exists(files.results()),
              "The results file %s is not on this machine. Run this command on the coordinator's machine."
                  .formatted(files.results()));
          Results collected = open(files);
          collected.refresh();
          collected.print(over);
        }
        if (over || !follow) {
          boolean failed = follow && object.end().equals(Optional.of(ConditionType.FAILED));
          return failed ? ExitCode.JOB_FAILED : ExitCode.COMPLETE;
        }
        stop.goOnOrThrow(STORE_POLL_INTERVAL);
      }
    }
  }

  private ExitCode collect(JobServers servers, StopSignal stop) {
    try (JobAttachment attached = servers.attach("results", stop)) {
      JobSession session = attached.session();
      Results results = open(servers.files(session.uid()).takeOver());
      RunWatch run = new RunWatch(servers, session);
      JobSummary summary =
          follow && !servers.own() ? awaitEnd(attached, run, stop, results) : session.summary();
      if (summary.waitingResults() > 0
          && (summary.ended() || !follow)
          && hasSilentOwner(attached)) {
        preview(session, results);
      }
      lead(attached, run, results);
      if (summary.ended() && summary.view().quiescent()) {
        Collector.showAll(session, results);
      } else {
        Collector.showNow(session, results);
      }
      whenRead.accept(session, summary);
      if (results.log().missing() > 0) {
        locator
            .caller()
            .say(
                "not shown: %s that an older version of Gleaner delivered without keeping a copy."
                    .formatted(Texts.count(results.log().missing(), "result")));
      }
      if (!follow) {
        return ExitCode.COMPLETE;
      }
      servers.requireRun(summary);
      run.awaitFiles(stop);
      return Verdict.exitCode(summary);
    }
  }

  private static boolean hasSilentOwner(JobAttachment attached) {
    JobServers servers = attached.servers();
    return servers.areCopied()
        || (!servers.hasRun(attached.session().summary())
            && Ownership.silent(servers.folder()).isPresent());
  }

  /** Adds the results that a silent owner has left in the ledger, without collecting them. */
  private void preview(JobSession session, Results results) {
    if (Collector.preview(session, results)) {
      return;
    }
    String sentence =
        "The last results of job %1$s cannot be shown, because its silent owner has not put their files in place. To take the Job over, run: gleaner resume %1$s"
            .formatted(job);
    if (follow) {
      throw GleanerException.permanent(sentence);
    }
    locator.caller().say(sentence);
  }

  private JobSummary awaitEnd(
      JobAttachment attached, RunWatch run, StopSignal stop, Results results) {
    if (hasSilentOwner(attached)) {
      locator
          .caller()
          .say(
              "new results of job %1$s wait in the ledger, because the process that collects them is silent. To take the Job over, run: gleaner resume %1$s"
                  .formatted(job));
    }
    JobSession session = attached.session();
    BiConsumer<JobSummary, OptionalLong> onPoll =
        (seen, total) -> {
          lead(attached, run, results);
          Collector.showNow(session, results);
        };
    try (WorkerPool pool = workers.apply(attached.servers(), session)) {
      JobSummary end = attached.awaitEnd(pool, stop, onPoll);
      while (!claim(attached, run, results)
          && session.summary().waitingResults() > 0
          && !hasSilentOwner(attached)) {
        // Another process is collecting, and has not reached the last results yet.
        stop.goOnOrThrow(POLL_INTERVAL);
      }
      return end;
    }
  }

  /**
   * Becomes the Job's leader if this process is the one that collects. That may mean waiting for
   * another run to end.
   */
  private static void lead(JobAttachment attached, RunWatch run, Results results) {
    if (claim(attached, run, results)) {
      attached.session().lead();
    }
  }

  /**
   * Tries to become the log's writer, unless the log is that of a live run. Its lock does not tell:
   * it may be local to the run's node, and is released before the end notification.
   */
  private static boolean claim(JobAttachment attached, RunWatch run, Results results) {
    results.followOnly(
        attached.servers().areCopied()
            || (Files.exists(results.log().file()) && run.isCollecting()));
    return results.claim(attached.session());
  }

  @Override
  public void close() {
    Results results = opened;
    if (results != null) {
      results.close();
    }
  }
}
