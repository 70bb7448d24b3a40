package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.items.fill.StaleOutputs;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.coordinator.lifecycle.leftovers.Leftovers;
import io.gleaner.coordinator.lifecycle.notify.EndNotice;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An existing Job that an update may replace with the next one of its name. This process leads it
 * until it is closed.
 */
public final class ReplacedJob implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final JobServers servers;
  private final JobSession session;
  private final JobFiles files;
  private final StopToken stop;

  private ReplacedJob(JobServers servers, JobSession session, JobFiles files, StopToken stop) {
    this.servers = servers;
    this.session = session;
    this.files = files;
    this.stop = stop;
  }

  /** Compares the next list with the results of the Job that is being replaced. */
  @FunctionalInterface
  public interface ListComparison {
    /**
     * Leaves the unfinished items of the next list in the Job's folder, or throws to refuse it.
     *
     * @param listIsLogged whether every item of the previous list has a result
     */
    void compare(Results results, boolean listIsLogged);
  }

  /**
   * Takes the lead of the existing Job, unless the update has another command or folder.
   *
   * @param workingFolder the folder in which the commands run, if it is on this machine
   * @param newCommand whether the user accepts another command or folder
   */
  public static ReplacedJob lead(
      JobServers servers,
      String role,
      LedgerSpec asked,
      Optional<Path> workingFolder,
      boolean newCommand,
      StopToken stop) {
    JobSession session = servers.session(role, stop);
    try {
      GleanerException.refuseIf(
          !servers.own() && servers.haveApplied(),
          "Job %s was applied, and its list with it: take another --job.".formatted(servers.job()));
      if (!newCommand) {
        SpecDifference.checkCommand(servers.job(), session.spec(), asked);
      }
      session.lead(servers.files(session.uid()));
      JobFiles files = servers.files(session.uid()).prepare();
      workingFolder.ifPresent(here -> files.runIn(here.toString(), newCommand));
      return new ReplacedJob(servers, session, files, stop);
    } catch (RuntimeException e) {
      try (session) {
        throw e;
      }
    }
  }

  public JobFiles files() {
    return files;
  }

  public boolean hasEnded() {
    return session.summary().ended();
  }

  /** Collects the Job's results, and returns whether the output of any is out of date. */
  public boolean hasAny(StaleOutputs stale) {
    try (Results results = Results.open(files, files.results())) {
      Collector.showNow(session, results);
      return stale.anyIn(results.log());
    }
  }

  /**
   * Ends the Job, collects its results, has them compared with the next list, and deletes the Job.
   *
   * @param listener receives the Job's end notification, if a killed run has not sent it
   * @param foreignWorkers whether someone else starts the workers, which must have stopped already
   */
  public void replace(
      QueueAccess queue,
      @Nullable EndListener listener,
      boolean foreignWorkers,
      ListComparison comparison) {
    requireNoneFound();
    if (listener != null && hasEnded()) {
      var unused = new EndNotice(listener, stop, servers.caller()::say).tell(session);
    }
    end(foreignWorkers);
    files.keepParameters(session.spec().parameters());
    collectAndCompare(comparison);
    queue.admin().delete();
    session.delete();
  }

  /**
   * Refuses the update while items that other items added are unfinished. They are in no list, so
   * they would be lost.
   */
  private void requireNoneFound() {
    JobSummary seen = session.summary();
    GleanerException.refuseIf(
        !session.read(it -> it.found(seen.mark(), seen.total())).isEmpty(),
        ("Items of job %s have found others, which are in no list, and not all of these are done:"
                + " run it to its end without --update first.")
            .formatted(servers.job()));
  }

  /** Ends the Job and waits until no item runs. */
  private void end(boolean foreignWorkers) {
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
          foreignWorkers && seen.workers().stream().anyMatch(seen::isLive),
          "Workers are still running job %s: use gleaner wait %s to wait for its end."
              .formatted(servers.job(), servers.job()));
      session.asLeader(token -> new LedgerRequest.Fail(token, "ListUpdated"));
    }
    while (!session.durably(session::summary).view().isOver()) {
      stop.goOnOrThrow(POLL_INTERVAL);
    }
  }

  private void collectAndCompare(ListComparison comparison) {
    try (Results results = Results.open(files, files.results())) {
      JobSummary seen = session.summary();
      long lacking = Math.max(seen.resultsFrom() - results.next(), results.log().missing());
      GleanerException.refuseIf(
          lacking > 0,
          ("What job %s has done is not known here. It lacks %s, which may have been deleted, or"
                  + " collected on another machine or into a file. Run it there, or take another --job.")
              .formatted(servers.job(), Texts.count(lacking, "stored result")));
      Collector.showNow(session, results);
      comparison.compare(results, seen.total() == seen.done() + seen.failed());
    }
  }

  @Override
  public void close() {
    session.close();
  }
}
