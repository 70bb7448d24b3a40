package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.fill.Republisher;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.ExcusedDeaths;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one WorkQueueJob on its own thread, as {@code gleaner run} would, until it ends or is
 * suspended. It removes the Job when that is deleted, and starts over after an error.
 */
final class WorkQueueRun implements Runnable, RecordedWorkerPool.AppliedLedger {
  private static final Duration EVERY = Duration.ofMillis(200);

  /** How many times the workers are polled after an error before the next try. */
  private static final int LOOKS_AFTER_PROBLEM = 25;

  private final Leader leader;
  private final ObjectKey key;
  private final JobName name;
  private final String uid;
  private final WorkQueueContext context;
  private final Notices notices;
  private final InstantSource clock;
  private final RecordedWorkers workers;
  private final RecordedWorkerPool pool;
  private final StopSignal stop = new StopSignal();
  private volatile boolean over;
  private volatile @Nullable JobRun current;
  private @Nullable JobSession session;

  WorkQueueRun(Leader leader, StoredObject object, WorkQueueContext context, InstantSource clock) {
    this.leader = leader;
    this.key = object.key();
    this.name = new JobName(object.name());
    this.uid = object.uid();
    this.context = context;
    this.notices = Notices.to(sentence -> leader.say("workqueuejob " + name + ": " + sentence));
    this.clock = clock;
    this.workers = new RecordedWorkers(leader, new WorkerSupervisor(leader), uid, null);
    this.pool = new RecordedWorkerPool(leader, object, context, workers, this, clock);
  }

  void stop() {
    stop.request();
  }

  /**
   * Returns the Job's last known state, or an empty list if it is not running. It is thread-safe.
   */
  List<WatchedJob> seen() {
    JobRun running = current;
    return over || running == null ? List.of() : running.watched();
  }

  boolean isOver() {
    return over;
  }

  /**
   * Updates the status of a Job that is not to run now. {@code why} is the reason shown, or null.
   */
  void rest(@Nullable String why) {
    pool.hold(why);
  }

  @Override
  public void run() {
    String problem = null;
    try {
      while (true) {
        try {
          if (problem != null) {
            holdWorkers(problem);
          }
          runOnce();
          return;
        } catch (StoppedException e) {
          return;
        } catch (RuntimeException e) {
          boolean known = e instanceof GleanerException;
          String sentence = known ? String.valueOf(e.getMessage()) : "internal error: " + e;
          if (!sentence.equals(problem)) {
            notices.say(sentence);
          }
          problem = sentence;
        }
      }
    } finally {
      over = true;
    }
  }

  private void holdWorkers(String problem) {
    for (int i = 0; i < LOOKS_AFTER_PROBLEM; i++) {
      stop.goOnOrThrow(EVERY);
      pool.hold(problem);
      if (pool.status().finished()) {
        return;
      }
    }
  }

  private void runOnce() {
    Optional<StoredObject> found = leader.find(key, uid);
    if (found.isEmpty()) {
      return;
    }
    StoredObject object = found.get();
    if (object.deletion() != null) {
      delete(object.deletion().policy());
      return;
    }
    WorkQueueJob job = WorkQueueJob.of(object);
    JobHome home = new AppliedJobHome(context, job, stop, notices);
    // The pool outlives the run: it also reports on a Job that has nothing to do.
    try (JobRun run = JobRun.open(home, (open, listener) -> pool, stop)) {
      run.sizeItemsBy(job.spec().handler());
      session = run.session();
      JobSnapshot end = runToEnd(run, new Owner(job, object));
      if (end.view().isOver()) {
        noteGap(run.findGap());
        tellEnd(job, run);
      }
      while (end.view().isOver() && !pool.settle(end)) {
        stop.goOnOrThrow(EVERY);
      }
    }
  }

  private JobSnapshot runToEnd(JobRun run, Owner owner) {
    run.start(owner);
    current = run;
    try {
      return run.runToEnd(owner).job();
    } finally {
      run.endFiller(Duration.ZERO);
    }
  }

  /**
   * A standby coordinator completes the Job although the earlier results are on another machine.
   */
  private void noteGap(ResultGap gap) {
    pool.lacks(gap.lost().cardinality());
    if (!gap.isEmpty()) {
      notices.say(gap.describe());
    }
  }

  /**
   * Sends the end notification before the status shows the end, so that the next coordinator
   * repeats it after a crash. It gives up after a while if delivery fails.
   */
  private void tellEnd(WorkQueueJob job, JobRun run) {
    EndListener listener = job.endListener();
    if (listener == null) {
      return;
    }
    StopToken wanted =
        pause -> {
          for (long looks = pause.dividedBy(EVERY); looks > 0 && isWanted(); looks--) {
            stop.goOnOrThrow(EVERY);
          }
          return stop.pause(Duration.ZERO) && isWanted();
        };
    if (!run.tellEnd(listener, wanted, notices)) {
      stop.goOnOrThrow(Duration.ZERO);
      if (isWanted()) {
        notices.say("the onEnd notification could not be delivered.");
      }
    }
  }

  private boolean isWanted() {
    return leader.find(key, uid).filter(object -> object.deletion() == null).isPresent();
  }

  /** Deletes the Job with its workers, queue and items. It is safe to repeat after a crash. */
  private void delete(Deletion.Policy policy) {
    if (policy == Deletion.Policy.ORPHAN) {
      workers.orphan();
    } else {
      while (!workers.end(clock.instant())) {
        stop.goOnOrThrow(EVERY);
      }
      AppliedJobHome.delete(context, name, uid, stop, notices);
      context.items().drop(uid);
    }
    leader.objects().remove(key, uid);
  }

  @Override
  public LedgerReply ask(LongFunction<LedgerRequest> request) {
    return session().asLeader(request);
  }

  @Override
  public ExcusedDeaths.Outcomes outcomes() {
    return ExcusedDeaths.Outcomes.of(session());
  }

  @Override
  public String putBack(List<Long> indexes) {
    // A queue connection is not thread-safe, so this call opens its own.
    try (QueueAccess queue = context.servers().queue(name, notices)) {
      return new Republisher(session(), queue, new RetryLoop(stop, Notices.NONE)).retry(indexes);
    }
  }

  private JobSession session() {
    return Objects.requireNonNull(session, "the ledger is asked only while it is open");
  }

  /** Supplies the items that were kept when the object was applied, and the log of results. */
  private final class Owner implements RunOwner {
    private final WorkQueueJob job;
    private final StoredObject object;

    Owner(WorkQueueJob job, StoredObject object) {
      this.job = job;
      this.object = object;
    }

    @Override
    public ItemSource openInput(JobFiles files) {
      return context.items().open(name, uid, job.spec());
    }

    /** A pending retry is answered first, because it decides whether the Job has ended. */
    @Override
    public Results openResults(JobFiles files) {
      pool.answer(job, object.status());
      JobFiles prepared = files.prepare();
      prepared.keepCommand(job.container().command().stream().map(Bytes::utf8).toList());
      return Results.open(prepared, prepared.results());
    }

    @Override
    public boolean comparesInput() {
      return false;
    }

    @Override
    public void notice(String sentence) {
      notices.say(sentence);
    }
  }
}
