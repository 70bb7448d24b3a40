package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobNotes;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.coordinator.lifecycle.leftovers.Leftovers;
import io.gleaner.coordinator.lifecycle.notify.EndNotice;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.EarlierRecord;
import io.gleaner.coordinator.results.place.PrintedRecord;
import io.gleaner.coordinator.revision.RepeatedJob;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An existing Job that a run may replace with the next one of its name. This process leads it until
 * it is closed.
 */
final class ReplacedJob implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final JobServers servers;
  private final JobSession session;
  private final JobFiles files;
  private final StopToken stop;
  private final RerunOptions options;
  private final Results results;

  private ReplacedJob(
      JobServers servers,
      JobSession session,
      JobFiles files,
      RerunOptions options,
      StopToken stop) {
    this.options = options;
    this.results = Results.open(files, files.results());
    this.servers = servers;
    this.session = session;
    this.files = files;
    this.stop = stop;
  }

  /**
   * Takes the lead of the existing Job, unless an update has another command or folder. A refresh
   * checks those later, when it knows whether anything has finished.
   */
  static ReplacedJob lead(JobServers servers, String role, RerunOptions options, StopToken stop) {
    boolean checks = options.mode() != RerunOptions.Mode.REFRESH;
    JobSession session = servers.session(role, stop);
    try {
      GleanerException.refuseIf(
          !servers.own() && servers.haveApplied(),
          "Job %s was applied, and its list with it: %s."
              .formatted(servers.job(), options.frontEnd().word(Remedy.ANOTHER_NAME)));
      if (checks && !options.newCommand()) {
        SpecDifference.checkCommand(servers.job(), session.spec(), options.asked());
      }
      session.lead(servers.files(session.uid()));
      JobFiles files =
          EarlierRecord.adopt(session, servers.files(session.uid()).takeOver())
              .prepare(servers.caller());
      JobNotes notes = files.notes();
      options
          .workingFolder()
          .filter(here -> checks)
          .ifPresent(here -> files.runIn(here.toString(), options.newCommand(), notes));
      notes.write();
      return new ReplacedJob(servers, session, files, options, stop);
    } catch (RuntimeException e) {
      try (session) {
        throw e;
      }
    }
  }

  JobFiles files() {
    return files;
  }

  JobSession session() {
    return session;
  }

  Results results() {
    return results;
  }

  /**
   * Collects the Job's results, and returns whether {@code --when-newer} wants any of them made
   * again.
   */
  boolean hasItemsToRemake() {
    Collector.showNow(session, results);
    return RepeatedJob.check(files, results.log(), options.work()).hasItemsToRun();
  }

  /**
   * Collects the Job's results. Throws a configuration error if some are missing.
   *
   * @param resultFile the user's file of JSON Lines, which may have results that the log lacks
   */
  void collect(Optional<Path> resultFile) {
    if (options.mode() == RerunOptions.Mode.REFRESH) {
      results.outputs().acceptLostOutputs();
    }
    Comparison.requireResults(options, session, results, resultFile);
    Collector.showNow(session, results);
    if (!servers.own() && PrintedRecord.coversAllResults(session)) {
      files.noteShown(results.bytes());
    }
  }

  /**
   * Ends the Job, and collects its last results. Returns whether there were any.
   *
   * @param listener receives the Job's end notification, if a killed run has not sent it
   * @param foreignWorkers whether someone else starts the workers, which must have stopped already
   */
  boolean end(@Nullable EndListener listener, boolean foreignWorkers) {
    if (listener != null && session.summary().ended()) {
      var unused = new EndNotice(listener, stop, servers.caller()).tell(session);
    }
    stopItems(foreignWorkers);
    long before = results.next();
    Collector.showNow(session, results);
    return results.next() > before;
  }

  /**
   * Refuses the update while items that other items added are unfinished. They are in no list, so
   * they would be lost.
   */
  void requireNoneFound() {
    JobSummary seen = session.summary();
    if (options.mode() == RerunOptions.Mode.REFRESH) {
      GleanerException.refuseIf(
          seen.total() > seen.mark(),
          "Job %s cannot be refreshed, because its items have added others, which are in no list. Instead, %s%s."
              .formatted(
                  servers.job(),
                  options.frontEnd() == FrontEnd.RUN ? "use --update, or " : "",
                  options.frontEnd().word(Remedy.ANOTHER_NAME)));
    }
    GleanerException.refuseIf(
        !session.read(it -> it.found(seen.mark(), seen.total())).isEmpty(),
        ("Items of job %s have found others, which are in no list, and not all of these are done:"
                + " run it to its end without --update first.")
            .formatted(servers.job()));
  }

  /** Ends the Job and waits until no item runs. */
  private void stopItems(boolean foreignWorkers) {
    Leftovers left = Leftovers.in(files.folder(), servers.caller().env());
    Leftovers unused = left.stop(session, "the list was updated");
    if (servers.own()) {
      // The embedded servers were just started, so no earlier worker can get another item.
      while (left.anyLive(session.summary())) {
        stop.goOnOrThrow(POLL_INTERVAL);
      }
      return;
    }
    JobSummary seen = session.summary();
    if (!seen.ended()) {
      GleanerException.refuseIf(
          foreignWorkers && seen.hasLiveWorkers(),
          "Workers are still running job %s: use gleaner wait %s to wait for its end."
              .formatted(servers.job(), servers.job()));
      session.asLeader(token -> new LedgerRequest.Fail(token, "ListUpdated"));
    }
    while (!session.durably(session::summary).view().isOver()) {
      stop.goOnOrThrow(POLL_INTERVAL);
    }
  }

  @Override
  public void close() {
    try (session) {
      results.close();
    }
  }
}
