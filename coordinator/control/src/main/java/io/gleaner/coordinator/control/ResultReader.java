package io.gleaner.coordinator.control;

import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.UnknownResults;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.lifecycle.FalseSuccesses;
import io.gleaner.coordinator.lifecycle.LeftFileNotices;
import io.gleaner.coordinator.lifecycle.SuccessNotices;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.EarlierRecord;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Provenance;
import io.gleaner.notation.JobName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the results of a Job from outside its run. It opens the log that has them, and leaves it to
 * {@link ResultAccess} whether to follow that log or to collect into it.
 */
public final class ResultReader implements AutoCloseable {
  private static final Duration STORE_POLL_INTERVAL = Duration.ofMillis(300);

  private final JobLocator locator;
  private final JobName job;
  private final ResultAccess.Wish wish;
  private final Destinations destinations;
  private final BiFunction<JobServers, JobSession, WorkerPool> workers;

  /**
   * The open results. They stay open when another process's servers end, so that no result is shown
   * twice.
   */
  private volatile @Nullable Results opened;

  private volatile Optional<ResultGap> gap = Optional.empty();
  private ResultAccess.Right right = ResultAccess.Right.NONE;
  private boolean hasDestinations;
  private boolean isApplied;
  private Optional<String> otherWork = Optional.empty();
  private String uid = "";
  private ExitCode verdict = ExitCode.COMPLETE;
  private BiConsumer<JobSession, JobSnapshot> whenRead = (session, summary) -> {};

  /** Where a reader delivers the results. */
  public interface Destinations {
    /** Delivers nothing, for a caller that reads the log. */
    Destinations NONE = (results, files) -> {};

    /** Adds the destinations to the results of the Job that has these files on this machine. */
    void addTo(Results results, JobFiles files);

    /** Returns the file that holds the log if this reader collects the results. */
    default Path ownLog(JobFiles files) {
      return files.results();
    }

    /** Returns the user's file of JSON Lines, if that is a destination. */
    default Optional<Path> namedFile() {
      return Optional.empty();
    }
  }

  /**
   * Creates a reader that has not connected yet.
   *
   * @param workers watches the workers that some other process keeps running
   */
  public ResultReader(
      JobLocator locator,
      JobName job,
      ResultAccess.Wish wish,
      Destinations destinations,
      BiFunction<JobServers, JobSession, WorkerPool> workers) {
    this.locator = locator.reading();
    this.job = job;
    this.wish = wish;
    this.destinations = destinations;
    this.workers = workers;
  }

  /** Sets a listener for the Job's state at the time when its last results have been read. */
  public void whenRead(BiConsumer<JobSession, JobSnapshot> listener) {
    whenRead = listener;
  }

  /**
   * Reads the results, and returns the code that says whether the Job is complete, has failed or is
   * unfinished. The caller must also look at the {@link #gap} and at {@link #otherWork}.
   */
  public ExitCode read(StopSignal stop) {
    try {
      locator.follow(
          job, stop, it -> verdict = it.haveApplied() ? readApplied(it, stop) : read(it, stop));
    } catch (EmbeddedServers.NotStartedException e) {
      showWithoutLedger(e.reason());
      throw e;
    }
    return verdict;
  }

  /** Returns the results that {@link #read} could not deliver, if there were any. */
  public Optional<ResultGap> gap() {
    return gap.filter(found -> !found.isEmpty());
  }

  /** Returns the explanation if the results {@linkplain Provenance#needsChoice need a choice}. */
  public Optional<String> otherWork() {
    return otherWork;
  }

  /** Returns how the user can make the Job's lost results again. */
  public ResultGap.Recovery recovery() {
    return isApplied ? ResultGap.Recovery.APPLY_AGAIN : ResultGap.Recovery.REDO;
  }

  /** Returns the log of results, or null before it is open. May be called from any thread. */
  public @Nullable ResultLog log() {
    Results results = opened;
    return results == null ? null : results.log();
  }

  private Results open(JobFiles files, Supplier<Results> opener) {
    Results results = opened;
    if (results == null) {
      results = opener.get();
      destinations.namedFile().ifPresent(results::name);
      opened = results;
      uid = files.uid();
    }
    GleanerException.refuseIf(
        !uid.equals(files.uid()),
        "Job " + job + " was replaced by a new job of the same name. Run the command again.");
    return results;
  }

  private void addDestinations(Results results, JobFiles files) {
    if (!hasDestinations) {
      hasDestinations = true;
      destinations.addTo(results, files);
    }
  }

  /** Opens the place of the results if it is visible, or else this machine's own log. */
  private Results openLog(JobSession session, JobFiles files) {
    destinations.namedFile().ifPresent(file -> new RedoRecord(session).makeRoomIn(file, files));
    Path own = destinations.ownLog(files);
    boolean isPrivate = locator.configured().isEmpty();
    Optional<ResultPlace> place =
        ResultPlace.newest(ResultPlace.of(session))
            .filter(it -> !it.hasPathOf(own) && !files.hasLog() && Files.isRegularFile(it.log()))
            .filter(it -> !(wish.follow() || wish.takeOver()) || canCollectInto(it));
    if (place.isPresent()) {
      try {
        right = isPrivate ? ResultAccess.Right.OWNER : ResultAccess.Right.VISITOR;
        return Results.follow(place.get().stateFiles(session).orElse(files), place.get().log());
      } catch (GleanerException e) {
        // This machine has something else under that path.
      }
    }
    right = isPrivate ? ResultAccess.Right.OWNER : ResultAccess.Right.OWN_LOG;
    return Results.follow(files, own);
  }

  /** Returns whether results and sent files would end up where the place's collector puts them. */
  private static boolean canCollectInto(ResultPlace place) {
    return Files.isWritable(place.log()) && place.worksHere();
  }

  /**
   * Prints an applied Job's results from the file into which its coordinator collects them. They
   * can be read any number of times.
   */
  private ExitCode readApplied(JobServers servers, StopSignal stop) {
    isApplied = true;
    Path current = null;
    try (ControlPlane control = servers.control()) {
      while (true) {
        // Read the Job's state before its results: if it has ended, the results are then complete.
        StoredObject object = control.object(ControlPlane.key(job));
        boolean over = object.end().isPresent();
        boolean last = over || !wish.follow();
        JobFiles files = ControlPlane.files(object);
        if (files != null) {
          GleanerException.refuseIf(
              opened == null && !Files.exists(files.results()),
              "The results file %s is not on this machine. Run this command on the coordinator's machine."
                  .formatted(files.results()));
          if (current != null && !current.equals(files.results()) && !last) {
            servers
                .caller()
                .say(
                    "another coordinator now collects the results of job %s, in %s. Those that can be read here follow when the Job has ended."
                        .formatted(job, files.results()));
          }
          current = files.results();
          Results results = open(files, () -> Results.follow(files, files.results()));
          if (last || !hasDestinations) {
            checkApplied(servers, files, results, last, stop);
          }
          results.refresh();
          results.print(over);
        }
        if (last) {
          return object
              .end()
              .map(end -> end == ConditionType.FAILED ? ExitCode.JOB_FAILED : ExitCode.COMPLETE)
              .orElse(ExitCode.ERROR);
        }
        stop.goOnOrThrow(STORE_POLL_INTERVAL);
      }
    }
  }

  private void checkApplied(
      JobServers servers, JobFiles files, Results results, boolean last, StopSignal stop) {
    try (JobAttachment attached = servers.attach("results", stop);
        ResultAccess access = new ResultAccess(attached, results, wish, ResultAccess.Right.NONE)) {
      addDestinations(results, files);
      if (last) {
        JobSnapshot summary = attached.session().summary();
        gap = access.showRest(summary, stop);
        whenRead.accept(attached.session(), summary);
      }
      // The logs of the items cannot be read through a closed session.
      results.readLogsFrom(LogFeed.NONE);
    }
  }

  private ExitCode read(JobServers servers, StopSignal stop) {
    if (servers.own() && servers.summary("results", stop).isEmpty()) {
      showWithoutLedger("The embedded Redis of job %s has lost its data.".formatted(job));
    }
    boolean waits = wish.follow() && !servers.own();
    if (waits) {
      // A round that is cancelled instead is read again below.
      new LaterRounds(servers).await(stop);
    }
    try (JobAttachment attached = servers.attach("results", stop)) {
      JobSession session = attached.session();
      JobFiles files = EarlierRecord.adopt(session, servers.files(session.uid()).takeOver());
      Results results = open(files, () -> openLog(session, files));
      JobSnapshot summary;
      FalseSuccesses wrong;
      try (ResultAccess access = new ResultAccess(attached, results, wish, right)) {
        addDestinations(results, files);
        summary = waits ? awaitEnd(attached, access, stop) : session.summary();
        wrong = new FalseSuccesses(session, files, locator.caller().frontEnd());
        if (wrong.retract(results.log(), () -> access.fetchRest(stop))) {
          summary = session.summary();
        }
        gap = access.showRest(summary, stop);
        summary = session.afterRetractions(summary);
      }
      JobSnapshot withRound = session.withLaterRound(summary);
      if (!waits || withRound.ended()) {
        // A round that has begun after the awaited end is the matter of a later command.
        summary = withRound;
      }
      whenRead.accept(session, summary);
      Provenance work = session.provenance();
      Optional<String> notice = work.notice(job.value(), locator.caller().frontEnd());
      notice.ifPresent(locator.caller()::say);
      otherWork = notice.filter(it -> work.needsChoice(session.spec()));
      SuccessNotices.recall(session, locator.caller().frontEnd()).forEach(locator.caller()::say);
      LeftFileNotices.recall(
          session, locator.caller().frontEnd(), Notices.to(locator.caller()::sayLoss));
      wrong.requireNoneLeft(summary);
      if (gap().filter(it -> !it.waiting().isEmpty()).isPresent() && hasSilentOwner(attached)) {
        throw GleanerException.permanent(
            "The last results of job %1$s are missing, because its run on another machine has stopped answering, and has not put their files in place. To take the Job over, run: gleaner resume %1$s"
                .formatted(job));
      }
      if (!wish.follow()) {
        return Verdict.exitCode(summary);
      }
      servers.requireRun(summary);
      new RunWatch(servers, session).awaitFiles(stop);
      if (gap().isEmpty() && !session.isLedByAnother(summary)) {
        new RedoRecord(session).finishFollowing();
      }
      return Verdict.exitCode(summary);
    }
  }

  /**
   * If the state folder has a log, delivers it and throws, because nothing says that it is whole.
   */
  private void showWithoutLedger(String cause) {
    Optional<JobFiles> stored = new UnknownResults(locator.folder(job)).latest();
    if (stored.isEmpty() || opened != null) {
      return;
    }
    JobFiles files = stored.get();
    Results results = open(files, () -> Results.follow(files, files.results()));
    results.setIncomplete(true);
    addDestinations(results, files);
    results.refresh();
    results.print(/* over= */ true);
    throw GleanerException.permanent(
        "%s\nThe results in %s are shown, but without the ledger some may be missing."
            .formatted(cause, files.results()));
  }

  private static boolean hasSilentOwner(JobAttachment attached) {
    JobServers servers = attached.servers();
    return servers.areCopied()
        || (!servers.hasRun(attached.session().summary())
            && Ownership.silent(servers.folder()).isPresent());
  }

  private JobSnapshot awaitEnd(JobAttachment attached, ResultAccess access, StopSignal stop) {
    if (hasSilentOwner(attached)) {
      locator
          .caller()
          .say(
              "new results of job %1$s wait in the ledger, because the process that collects them is silent. To take the Job over, run: gleaner resume %1$s"
                  .formatted(job));
    }
    try (WorkerPool pool = workers.apply(attached.servers(), attached.session())) {
      return attached.awaitEnd(pool, stop, (seen, total) -> access.showNew(seen));
    }
  }

  @Override
  public void close() {
    Results results = opened;
    if (results != null) {
      results.close();
    }
  }
}
