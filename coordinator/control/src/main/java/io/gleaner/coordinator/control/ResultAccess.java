package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.collect.OtherLogs;
import io.gleaner.coordinator.results.collect.Preview;
import io.gleaner.coordinator.results.collect.ResultCheck;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.CollectingRun;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WaitingOutputs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides how a reader gets a Job's results without taking them from anyone. It collects them only
 * if its log is where they are collected, if they have no such place and cannot stay in the ledger,
 * if workers would otherwise wait, or if the user asks for that. Not thread-safe.
 */
public final class ResultAccess implements AutoCloseable {
  /** While a Job has no place for its results, readers leave this many bytes in the ledger. */
  private static final long MAX_BYTES_LEFT = 1 << 20;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How long a reader that does not follow waits for a live collector to catch up. */
  private static final Duration COLLECTOR_TIMEOUT = Duration.ofSeconds(5);

  private final JobServers servers;
  private final JobSession session;
  private final Results results;
  private final Wish wish;
  private final Right right;
  private final RunWatch run;
  private final Preview preview;
  private final OtherLogs others;

  /** Whether the log had all results that had left the ledger when the reader began. */
  private final boolean wasWhole;

  private boolean collecting;
  private boolean metFiles;
  private boolean namedPlace;

  /** Whether the reader is about to end, so that it would not keep a coordinator waiting. */
  private boolean ending;

  /**
   * What the user wants of a reader.
   *
   * @param follow whether it continues until the Job has ended
   * @param takeOver whether it collects the results even if they have another place
   */
  public record Wish(boolean follow, boolean takeOver) {}

  /** What the reader's log is to the Job. */
  enum Right {
    /** It is in the state folder that also has the Job's private servers. */
    OWNER,
    /** It is the reader's own file, which may be where the results are collected. */
    OWN_LOG,
    /** It is a place that another command has made. */
    VISITOR,
    /** It belongs to the coordinator of an applied Job, which alone collects. */
    NONE
  }

  /** Checks what the log holds. Call it before the destinations are added. */
  ResultAccess(JobAttachment attached, Results results, Wish wish, Right right) {
    this.servers = attached.servers();
    this.session = attached.session();
    this.results = results;
    this.wish = wish;
    this.right = right;
    this.run = new RunWatch(servers, session);
    this.preview = new Preview(session, results);
    this.others = new OtherLogs(results);
    claimNamedFile();
    this.wasWhole = new ResultCheck(session, results).findLost().isEmpty();

    if (unseenPlace(ResultPlace.of(session)).isPresent()) {
      results.setIncomplete(true);
    }
  }

  /**
   * Locks the user's file, so that results can be added to it. A coordinator's own file is left
   * alone while that lives, and also while this reader would keep its successor out.
   */
  private void claimNamedFile() {
    if (!results.isLogNamed() || servers.areCopied()) {
      return;
    }
    Path file = results.log().file();
    Optional<ResultPlace> place = ResultPlace.newest(ResultPlace.of(session));
    boolean inUse =
        place.isPresent()
            ? place.get().hasPathOf(file)
                && ((!ending && hasCoordinator()) || collectorLives(session.summary()))
            : run.isCollecting();
    if (!inUse || !Files.exists(file)) {
      others.close();
      results.log().claim();
    }
  }

  /** Returns whether a run or a coordinator has ever collected the Job's results. */
  private boolean hasCoordinator() {
    return session.calls().streams(CollectingRun::read).isPresent();
  }

  /** Shows the results that have come since the last call, for a reader that follows the Job. */
  void showNew(JobSnapshot job) {
    if (!tryToCollect(job)) {
      List<ResultPlace> places = ResultPlace.of(session);
      others.addNew(places);
      boolean hasPlace = hasPlace(job, places);
      boolean collectorLives = hasPlace && collectorLives(job);
      boolean readsPlace =
          ResultPlace.newest(places).filter(it -> it.hasPathOf(results.log().file())).isPresent()
              && (right == Right.VISITOR || results.isLogNamed());
      if (hasPlace) {
        namePlace(job, places, collectorLives || !(readsPlace || metFiles));
      }
      // A reader of the place waits for its collector, because a preview would stop it following.
      if (!collectorLives && !readsPlace) {
        previewOrCollect(job);
      }
    }
    Collector.showNow(session, results);
    if (collecting && isWaitingForFiller(job)) {
      session.stepDown();
    } else if (collecting) {
      session.keepLead();
    }
  }

  /**
   * Returns whether this reader follows a Job that is not sealed yet. A filler needs the lead to
   * seal the Job, so until then the reader leads only while it moves results.
   */
  private boolean isWaitingForFiller(JobSnapshot job) {
    return wish.follow() && !ending && !job.ended() && job.total() < 0;
  }

  /**
   * Shows all results that can be had now, and returns which are missing. It returns nothing if the
   * program that reads standard output has closed it.
   */
  Optional<ResultGap> showRest(JobSnapshot job, StopToken stop) {
    ResultCheck check = new ResultCheck(session, results);
    fetchRest(stop);
    ResultGap gap = check.findMissing();
    if (job.ended() && job.view().quiescent()) {
      if (!Collector.showAll(session, results)) {
        return Optional.empty();
      }
    } else {
      // In the order of the input, a single look also shows what follows an unfinished item.
      results.print(/* over= */ !wish.follow());
    }
    // Printing may have found a damaged line.
    return Optional.of(gap.isEmpty() ? check.findMissing() : gap);
  }

  /** Adds all results that can be had now to the log, for a reader that is about to end. */
  void fetchRest(StopToken stop) {
    JobSnapshot now = session.summary();
    awaitCollector(now, stop);
    ending = true;
    claimNamedFile();
    if (!tryToCollect(now)) {
      results.log().refresh();
      previewOrCollect(now);
    }
    others.close();
    Collector.collectNow(session, results);
  }

  /** Waits until a live collector has taken the results that the ledger has now. */
  private void awaitCollector(JobSnapshot start, StopToken stop) {
    long added = start.resultsFrom() + start.waitingResults();
    StopSignal timeout = wish.follow() ? new StopSignal() : new StopSignal(COLLECTOR_TIMEOUT);
    JobSnapshot job = start;
    while (job.waitingResults() > 0
        && job.resultsFrom() < added
        && hasPlace(job, ResultPlace.of(session))
        && collectorLives(job)
        && !timeout.requested()) {
      stop.goOnOrThrow(POLL_INTERVAL);
      job = session.summary();
    }
  }

  private void previewOrCollect(JobSnapshot job) {
    if (!preview.addWaiting()) {
      metFiles = true;
      tryToCollect(job);
    }
  }

  /** Becomes the collector if this reader should be, which may mean waiting for the lead. */
  private boolean tryToCollect(JobSnapshot job) {
    if (collecting) {
      return true;
    }
    results.followOnly(true);
    if (right == Right.NONE || servers.areCopied()) {
      return false;
    }
    List<ResultPlace> places = ResultPlace.of(session);
    boolean isPlace = isPlace(job, places) && disturbsNoCoordinator(job, places);
    // A filler may have just created the Job, and may want to collect its results itself.
    boolean isEarly = isWaitingForFiller(job) && job.waitingResults() == 0;
    // The lock of a live run's log does not tell: it may be local to the run's node, and is
    // released before the end notification.
    if (!((isPlace && !isEarly) || mustTakeOver(job, places)) || run.isCollecting()) {
      return false;
    }
    others.close();
    results.followOnly(false);
    collecting = results.claim(session);
    results.followOnly(!collecting);
    if (collecting) {
      if (isWaitingForFiller(job)) {
        session.leadBriefly();
      } else {
        session.lead();
      }
      if (!isPlace) {
        servers
            .caller()
            .say(
                "the results of job %s are now collected in %s, and leave the ledger. Other commands get them only where they can read that file.%s"
                    .formatted(
                        session.job(),
                        results.log().file().toAbsolutePath(),
                        isInOtherFolder(places)
                            ? " Files that workers send now go to %s."
                                .formatted(Path.of("").toAbsolutePath())
                            : ""));
        results.recordPlace(session);
      }
    } else if (wish.follow()
        && results.log().isCopied()
        && !collectorLives(job)
        && areWorkersBlocked(job)) {
      throw GleanerException.permanent(
          "The workers of job %s wait until their results are read, but another process has used %s. Run this command again."
              .formatted(session.job(), results.log().file()));
    }
    return collecting;
  }

  /** Returns whether the reader's own log is where the results are collected. */
  private boolean isPlace(JobSnapshot job, List<ResultPlace> places) {
    Path file = results.log().file();
    if (right != Right.OWN_LOG || !Files.exists(file)) {
      return right == Right.OWNER;
    }
    return ResultPlace.newest(places)
        .map(place -> place.isAt(file) || (wasWhole && place.hasPathOf(file)))
        // A release before 0.4.0 has recorded no place.
        .orElseGet(() -> wasWhole && (job.resultsFrom() > 0 || !results.isLogNamed()));
  }

  /**
   * Returns whether collecting into a coordinator's log changes nothing for that coordinator. A
   * follower would hold the lead that it needs, and sent files would land in the wrong folder.
   */
  private boolean disturbsNoCoordinator(JobSnapshot job, List<ResultPlace> places) {
    if (!hasCoordinator()) {
      return true;
    }
    return ending
        && (!isInOtherFolder(places)
            || ((servers.own() || job.ended() || job.workers().stream().noneMatch(job::isLive))
                && !preview.hasSentFiles()));
  }

  private static boolean isInOtherFolder(List<ResultPlace> places) {
    return ResultPlace.newest(places).filter(place -> !place.worksHere()).isPresent();
  }

  private boolean mustTakeOver(JobSnapshot job, List<ResultPlace> places) {
    if (wish.takeOver()) {
      return true;
    }
    boolean isMovedPlace =
        wasWhole
            && job.resultsFrom() > 0
            && results.isLogNamed()
            && unseenPlace(places).isPresent();
    if (hasPlace(job, places) && !isMovedPlace) {
      return wish.follow() && !collectorLives(job) && areWorkersBlocked(job);
    }
    // Only the leader can collect, and a filler may lead for long.
    if (collectorLives(job)) {
      return false;
    }
    return metFiles || job.waitingResultBytes() > MAX_BYTES_LEFT || areWorkersBlocked(job);
  }

  private boolean areWorkersBlocked(JobSnapshot job) {
    return !job.ended() && (job.resultsAreFull() || session.calls().streams(WaitingOutputs::exist));
  }

  private boolean hasPlace(JobSnapshot job, List<ResultPlace> places) {
    return !places.isEmpty()
        || job.resultsFrom() > 0
        || session.calls().streams(CollectingRun::read).isPresent();
  }

  private boolean collectorLives(JobSnapshot job) {
    return !servers.areCopied()
        && ((servers.hasRun(job) && session.isLedByAnother(job)) || run.isCollecting());
  }

  /** Tells a user who follows the Job, once, why new results do not appear. */
  private void namePlace(JobSnapshot job, List<ResultPlace> places, boolean resultsArrive) {
    Optional<ResultPlace> unseen = unseenPlace(places);
    if (namedPlace || job.ended() || right == Right.OWNER) {
      return;
    }
    if (unseen.isPresent()) {
      namedPlace = true;
      servers
          .caller()
          .say(
              "the results of job %s are collected in %s, which cannot be read here."
                  .formatted(session.job(), unseen.get().describe()));
    } else if (!resultsArrive && job.waitingResults() > 0) {
      namedPlace = true;
      servers
          .caller()
          .say(
              "no process collects the results of job %1$s now, so new ones may wait in the ledger until its run or coordinator continues. To collect them here instead, run gleaner results %1$s --follow --take-over."
                  .formatted(session.job()));
    }
  }

  /** Returns the place where results are collected, if this machine has no such file. */
  private Optional<ResultPlace> unseenPlace(List<ResultPlace> places) {
    return ResultPlace.newest(places)
        .filter(place -> !Files.isReadable(place.log()) && !place.isAt(results.log().file()));
  }

  @Override
  public void close() {
    others.close();
  }
}
