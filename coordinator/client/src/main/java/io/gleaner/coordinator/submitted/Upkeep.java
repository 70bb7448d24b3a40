package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.standstill.Diagnosis;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.redis.JobIndex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does a worker's {@linkplain Chore chores}, and acts on the ends of Jobs. The ends and the chores
 * of Jobs with queues have threads of their own, so that neither a slow callback nor an absent
 * broker holds up the rest.
 */
public final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
  private static final int CHORE_THREADS = 2;

  /** How many ends may be being recorded without holding up the next callback. */
  private static final int RECORDING_THREADS = 3;

  /** How long a chore waits for the servers before it lets the next one try. */
  private static final Duration CHORE_PATIENCE = Duration.ofSeconds(15);

  /** How long a worker leaves work to the process that has begun it. */
  private static final long TAKEOVER_MILLIS = 5_000;

  private static final long ERROR_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(1);

  private final SharedServers servers;
  private final Listener listener;
  private final ThreadPoolExecutor chores = pool("gleaner-upkeep", CHORE_THREADS);
  private final ThreadPoolExecutor brokerChores = pool("gleaner-upkeep", CHORE_THREADS);
  private final EndThreads ends;
  private final StopSignal stopped = new StopSignal();

  /** The program's code. Its methods are called on several threads. */
  public interface Listener {
    /** Returns false if {@link #actOnEnd} does nothing. */
    boolean hasCallback();

    /** Acts on the durable end of a Job. It is called again if it throws. */
    void actOnEnd(JobSnapshot end, Bytes parameters) throws Exception;

    /** Reports an end before the first call of {@link #actOnEnd}. It must not throw. */
    void ended(JobSnapshot end, Bytes parameters);

    /** Reports that a Job stands still, or does so for another cause. It must not throw. */
    void stoodStill(String job, StandstillReport standstill);
  }

  /** What one worker is doing for one Job. Only the watcher's thread calls its methods. */
  static final class Progress {
    private final AtomicBoolean choreRuns = new AtomicBoolean();
    private final AtomicBoolean endRuns = new AtomicBoolean();
    private volatile @Nullable JobAudit audit;
    private volatile Optional<StandstillReport> ofEnd = Optional.empty();
    private volatile JobIndex.@Nullable Stamped settled;
    private volatile long pausedUntilNanos = System.nanoTime();
    private Optional<Chore> lastDue = Optional.empty();
    private long dueSince;

    /** Returns whether the Job needs nothing more until this entry in the index changes. */
    boolean isSettledAt(JobIndex.Stamped entry) {
      return entry.equals(settled);
    }

    boolean isHandlingEnd() {
      return endRuns.get();
    }

    /** May be called from any thread. */
    Optional<StandstillReport> standstill() {
      return ofEnd.or(() -> Optional.ofNullable(audit).flatMap(JobAudit::standstill));
    }
  }

  /**
   * Creates the pools without starting a thread.
   *
   * @param maxCallbacks how many calls of {@link Listener#actOnEnd} may run at once
   */
  public Upkeep(SharedServers servers, Listener listener, int maxCallbacks) {
    this.servers = servers;
    this.listener = listener;
    this.ends =
        new EndThreads(pool("gleaner-on-end", maxCallbacks + RECORDING_THREADS), maxCallbacks);
  }

  private static ThreadPoolExecutor pool(String name, int size) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size,
            size,
            5,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            DaemonThreads.named(name),
            new ThreadPoolExecutor.DiscardPolicy());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  boolean hasCallback() {
    return listener.hasCallback();
  }

  /**
   * Begins whatever a Job needs and is not under way.
   *
   * @param entry the Job's entry as it was before {@code job} was read
   */
  void attend(JobIndex.Stamped entry, JobSnapshot job, boolean stalled, Progress progress) {
    JobAudit audit = progress.audit;
    if (audit == null || !audit.appliesTo(job)) {
      audit = stalled ? new JobAudit(servers, job) : null;
      progress.audit = audit;
    }
    diagnoseEnd(job, progress);
    if (System.nanoTime() - progress.pausedUntilNanos < 0) {
      return;
    }
    if (Chore.isEndDue(job, listener.hasCallback())) {
      ends.makeRoom();
      begin(ends.pool, progress.endRuns, job, progress, () -> handleEnd(entry, job, progress));
    }
    if (job.told() && progress.endRuns.get()) {
      // The thread that has handled the end does the next chore too.
      return;
    }
    Optional<Chore> due = Chore.of(job, audit != null && audit.isDue(job));
    if (!due.equals(progress.lastDue)) {
      progress.lastDue = due;
      progress.dueSince = job.now();
    }
    due.filter(it -> !it.mayBeUnderWay() || job.now() - progress.dueSince >= TAKEOVER_MILLIS)
        .ifPresent(chore ->
            begin(
                usesBroker(job) ? brokerChores : chores,
                progress.choreRuns,
                job,
                progress,
                () -> carryOut(chore, entry, job, progress)));
  }

  private static boolean usesBroker(JobSnapshot job) {
    Submission submission = job.submission().orElseThrow();
    return submission.hasQueues() || !submission.retiredQueues().isEmpty();
  }

  /** The barrier that confirms a handled end also allows the Job to be settled or to expire. */
  private void handleEnd(JobIndex.Stamped entry, JobSnapshot seen, Progress progress) {
    RetryLoop retry = new RetryLoop(stopped, Notices.NONE);
    try (LedgerCalls ledger = servers.ledger(seen.job(), seen.uid(), retry)) {
      LedgerRequest outcome =
          ends.withinLimit(() -> new EndCallback(ledger, listener).run(seen)).orElse(null);
      if (outcome == null) {
        return;
      }
      Optional<JobSnapshot> after =
          ledger.durably(() -> {
            ledger.send(outcome);
            return current(entry, ledger);
          });
      if (isDue(Chore.EXPIRE, after)) {
        expire(new JobRemoval(servers, ledger, after.orElseThrow()), entry, progress);
      } else {
        settleIfDue(entry, after, progress);
      }
    }
  }

  private void diagnoseEnd(JobSnapshot job, Progress progress) {
    Optional<StandstillReport> found = Diagnosis.ofEnd(job);
    boolean isNew = found.isPresent() && progress.ofEnd.isEmpty();
    progress.ofEnd = found;
    if (isNew) {
      LOG.warn("Job {} stands still: {}", job.job(), found.get().message());
      listener.stoodStill(job.job(), found.get());
    }
  }

  private void begin(
      Executor pool, AtomicBoolean runs, JobSnapshot job, Progress progress, Runnable work) {
    if (runs.getAndSet(true)) {
      return;
    }
    try {
      pool.execute(() -> {
        try {
          work.run();
        } catch (RuntimeException e) {
          report(job, e, progress);
        } finally {
          runs.set(false);
        }
      });
    } catch (OutOfMemoryError e) {
      // The watcher starts again, and must be able to begin this work then.
      runs.set(false);
      throw e;
    }
  }

  private void report(JobSnapshot job, RuntimeException error, Progress progress) {
    // The watcher reports outages once for all Jobs.
    if (error instanceof StoppedException
        || (error instanceof GleanerException known && known.kind() == ErrorKind.TRANSIENT)) {
      LOG.debug("the upkeep of Job {} will be retried", job.job(), error);
    } else if (!stopped.requested()) {
      LOG.error("The upkeep of Job {} has failed, and will be retried.", job.job(), error);
      progress.pausedUntilNanos = System.nanoTime() + ERROR_PAUSE_NANOS;
    }
  }

  private void carryOut(Chore chore, JobIndex.Stamped entry, JobSnapshot job, Progress progress) {
    StopSignal patience = new StopSignal(CHORE_PATIENCE);
    RetryLoop retry =
        new RetryLoop(pause -> stopped.pause(pause) && !patience.requested(), Notices.NONE);
    try (JobSession session = servers.session(job, retry)) {
      LedgerCalls ledger = session.calls();
      JobRemoval removal = new JobRemoval(servers, ledger, job);
      switch (chore) {
        case REMOVE_ABANDONED -> removeAbandoned(removal);
        case FINISH_DELETION -> removal.finish(/* waits= */ false, () -> {});
        case FINISH_RETRY -> new SubmittedRetry(servers, session, () -> {}).resume();
        case CHECK_DEADLINE -> ledger.send(new LedgerRequest.CheckDeadline(0));
        case AUDIT ->
            Optional.ofNullable(progress.audit).ifPresent(it -> it.check(job, ledger, listener));
        case RELEASE_QUEUES -> removal.releaseQueues();
        case FINISH_RELEASE -> removal.deleteRetiredQueues();
        case EXPIRE -> expire(removal, entry, progress);
        case SETTLE -> settleIfDue(entry, ledger.durably(() -> current(entry, ledger)), progress);
      }
    }
  }

  private static void expire(JobRemoval removal, JobIndex.Stamped entry, Progress progress) {
    if (removal.begin(BeginDeletion.Cause.EXPIRED)
        && removal.finish(/* waits= */ false, () -> {})) {
      progress.settled = entry;
    }
  }

  private static void removeAbandoned(JobRemoval removal) {
    if (removal.begin(BeginDeletion.Cause.ABANDONED)) {
      LOG.warn(
          "The submitter of Job {} stopped before it had sent all items. Nothing has run, and the Job is removed so that it can be submitted again.",
          removal.job().job());
      removal.finish(/* waits= */ false, () -> {});
    }
  }

  private static Optional<JobSnapshot> current(JobIndex.Stamped entry, LedgerCalls ledger) {
    return ledger.read(LedgerReading::summary).filter(it -> it.uid().equals(entry.entry().uid()));
  }

  private static boolean isDue(Chore chore, Optional<JobSnapshot> job) {
    return job.flatMap(it -> Chore.of(it, /* stalled= */ false)).equals(Optional.of(chore));
  }

  /** The Job must have been read durably, and after its entry. */
  private void settleIfDue(JobIndex.Stamped entry, Optional<JobSnapshot> job, Progress progress) {
    if (isDue(Chore.SETTLE, job)) {
      job.flatMap(Chore::millisToKeep)
          .ifPresentOrElse(
              millis -> servers.index().postpone(entry, Duration.ofMillis(millis)),
              () -> servers.index().settle(entry));
      progress.settled = entry;
    }
  }

  /** Begins nothing more, and lets the chores and callbacks that are running go on. */
  public void stop() {
    for (ThreadPoolExecutor pool : List.of(chores, brokerChores, ends.pool)) {
      pool.getQueue().clear();
      pool.shutdown();
    }
  }

  /**
   * Waits after {@link #stop} for the callbacks that are running, and then interrupts them. Another
   * replica repeats those that have not returned.
   */
  public void awaitStop(Duration drain, Duration grace) throws InterruptedException {
    try {
      if (!ends.pool.awaitTermination(drain.toNanos(), TimeUnit.NANOSECONDS)) {
        stopped.request();
        ends.pool.shutdownNow();
        ends.pool.awaitTermination(grace.toNanos(), TimeUnit.NANOSECONDS);
      }
      brokerChores.awaitTermination(RECORD_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      stopped.request();
      chores.shutdownNow();
      brokerChores.shutdownNow();
    }
  }
}
