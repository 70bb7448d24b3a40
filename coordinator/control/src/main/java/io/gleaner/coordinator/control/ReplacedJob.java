package io.gleaner.coordinator.control;

import io.gleaner.coordinator.backend.leftovers.RemoteLeftovers;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.files.FolderLead;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.JobNotes;
import io.gleaner.coordinator.job.files.KeptSuspension;
import io.gleaner.coordinator.job.files.SavedResults;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.coordinator.lifecycle.FalseSuccesses;
import io.gleaner.coordinator.lifecycle.leftovers.Leftovers;
import io.gleaner.coordinator.lifecycle.notify.EndNotice;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.collect.OtherLogs;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.EarlierRecord;
import io.gleaner.coordinator.results.place.PrintedRecord;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.revision.RepeatedJob;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An existing Job that a run or a fill may replace with the next one of its name. This process
 * leads it until its session is closed.
 */
final class ReplacedJob implements AutoCloseable {
  /** The reasons with which an unfinished Job fails just before it is replaced. */
  static final String LIST_UPDATED = "ListUpdated";

  static final String REDONE = "Redone";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final JobServers servers;
  private final JobSession session;
  private final JobFiles files;
  private final StopToken stop;
  private final RerunOptions options;

  /** The log, which is opened only when it is needed, because opening creates its file. */
  private @Nullable Results results;

  private ReplacedJob(
      JobServers servers,
      JobSession session,
      JobFiles files,
      RerunOptions options,
      StopToken stop) {
    this.options = options;
    this.servers = servers;
    this.session = session;
    this.files = files;
    this.stop = stop;
  }

  /**
   * Takes the lead of the existing Job, unless an update has another command or folder. A refresh
   * checks those later, when it knows whether anything has finished.
   */
  static ReplacedJob lead(
      JobServers servers, JobSession session, RerunOptions options, StopToken stop) {
    requireNotApplied(servers, options);
    requireSameCommand(servers, session.spec(), options);
    new FolderLead(session).take(servers.files(session.uid()));
    // The previous leader may have changed the command.
    requireSameCommand(servers, session.spec(), options);
    JobFiles files =
        EarlierRecord.adopt(session, servers.files(session.uid()).takeOver())
            .prepare(servers.caller());
    new KeptSuspension(files.folder()).applyTo(session);
    JobNotes notes = files.notes();
    options
        .workingFolder()
        .filter(here -> checksAtOnce(options))
        .ifPresent(here -> files.runIn(here.toString(), options.newCommand(), notes));
    notes.write();
    return new ReplacedJob(servers, session, files, options, stop);
  }

  private static boolean checksAtOnce(RerunOptions options) {
    return options.mode() != RerunOptions.Mode.REFRESH && !options.redo().all();
  }

  static void requireSameCommand(JobServers servers, LedgerSpec stored, RerunOptions options) {
    if (checksAtOnce(options) && !options.newCommand()) {
      SpecDifference.checkCommand(servers.job(), stored, options.asked());
    }
  }

  static void requireNotApplied(JobServers servers, RerunOptions options) {
    GleanerException.refuseIf(
        !servers.own() && servers.haveApplied(),
        "Job %s was applied, and its list with it: %s."
            .formatted(servers.job(), options.frontEnd().word(Remedy.ANOTHER_NAME)));
  }

  /** Refuses to replace an unfinished Job under workers that someone else has started. */
  private static void requireNoWorkers(JobSnapshot job) {
    if (!job.ended() && job.hasLiveWorkers()) {
      throw hasWorkers(job);
    }
  }

  /** Returns the refusal of an unfinished Job with workers, with advice that leads to its end. */
  static GleanerException hasWorkers(JobSnapshot job) {
    String sentences;
    if (job.view().suspended() || job.view().draining()) {
      sentences =
          "Job %1$s is suspended, but still has workers. Repeat this command when they have exited.";
    } else if (job.total() < 0) {
      sentences =
          "Job %1$s is not sealed, and its workers are waiting for the rest of the list that it was begun with. Fill it with that list, or end it with gleaner cancel %1$s, and then repeat this command.";
    } else {
      sentences =
          "Workers are still running job %1$s: use gleaner wait %1$s to wait for its end, or gleaner cancel %1$s to end it now.";
    }
    return GleanerException.configuration(sentences.formatted(job.job()));
  }

  RerunOptions options() {
    return options;
  }

  JobFiles files() {
    return files;
  }

  JobSession session() {
    return session;
  }

  Results results() {
    if (results == null) {
      results = Results.open(files, files.results());
    }
    return results;
  }

  /**
   * Collects the Job's results, and returns whether {@code --when-newer} wants any of them made
   * again.
   */
  boolean hasItemsToRemake() {
    Collector.showNow(session, results());
    return RepeatedJob.hasItemsToRun(files, results().log(), options.work());
  }

  /**
   * Collects the Job's results. Throws a configuration error if some are missing.
   *
   * @param resultFile the user's file of JSON Lines, which may have results that the log lacks
   */
  void collect(Optional<Path> resultFile) {
    if (options.mode() == RerunOptions.Mode.REFRESH) {
      results().outputs().acceptLostOutputs();
    }
    Comparison.requireResults(options, session, results(), resultFile);
    Collector.showNow(session, results());
    new FalseSuccesses(session, files, options.frontEnd())
        .retract(results().log(), () -> Collector.showNow(session, results()));
    if (!servers.own() && PrintedRecord.coversAllResults(session)) {
      files.noteShown(results().bytes());
    }
  }

  /**
   * Ends the Job, and collects its last results. Returns whether there were any.
   *
   * @param listener receives the Job's end notification, if a killed run has not sent it
   * @param foreignWorkers whether someone else starts the workers, which must have stopped already
   */
  boolean end(@Nullable EndListener listener, boolean foreignWorkers) {
    return end(listener, foreignWorkers, LIST_UPDATED);
  }

  private boolean end(@Nullable EndListener listener, boolean foreignWorkers, String reason) {
    if (listener != null && session.summary().ended()) {
      new EndNotice(listener, stop, servers.caller()).tell(session);
    }
    stopItems(foreignWorkers, reason);
    long before = results().next();
    Collector.showNow(session, results());
    return results().next() > before;
  }

  /**
   * Ends the Job, collects its results and deletes it, for {@code fill --redo-all}. The next Job of
   * the name moves the log to the {@link SavedResults}.
   *
   * @param hasItems whether the next Job has anything to run
   */
  void replaceWithRedo(@Nullable EndListener listener, QueueAccess queue, boolean hasItems) {
    end(listener, /* foreignWorkers= */ true, REDONE);
    // A log that is hidden beside a table belongs to this Job alone, and would stay for ever.
    List<ResultPlace> hidden =
        ResultPlace.of(session).stream()
            .filter(place -> place.log().endsWith(files.hiddenLogName()))
            .toList();
    try (OtherLogs others = new OtherLogs(results())) {
      others.addNew(hidden);
    }
    if (hasItems) {
      handOnSuspension();
    }
    SavedResults.mark(files);
    session.delete(queue);
    hidden.forEach(place -> files.deleteHiddenFilesAt(place.log()));
  }

  /** Makes the next Job begin suspended, if this one was until it was ended to be replaced. */
  void handOnSuspension() {
    JobView view = session.summary().view();
    if ((view.suspended() || view.draining())
        && (view.reason().equals(LIST_UPDATED) || view.reason().equals(REDONE))) {
      new KeptSuspension(files.folder()).handOnFrom(session.uid());
    }
  }

  /**
   * Refuses the update while items that other items added are unfinished. They are in no list, so
   * they would be lost.
   */
  void requireNoneFound() {
    JobSnapshot seen = session.summary();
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
  private void stopItems(boolean foreignWorkers, String reason) {
    Leftovers left = new Leftovers(RemoteLeftovers.in(files.folder(), servers.caller().env()));
    left.stop(session, "the list was updated");
    if (servers.own()) {
      // The embedded servers were just started, so no earlier worker can get another item.
      while (left.anyLive(session.summary())) {
        stop.goOnOrThrow(POLL_INTERVAL);
      }
      return;
    }
    JobSnapshot seen = session.summary();
    if (!seen.ended()) {
      if (foreignWorkers) {
        requireNoWorkers(seen);
      }
      session.asLeader(token -> new LedgerRequest.Fail(token, reason));
    }
    while (!session.durably(session::summary).view().isOver()) {
      stop.goOnOrThrow(POLL_INTERVAL);
    }
  }

  @Override
  public void close() {
    if (results != null) {
      results.close();
    }
  }
}
