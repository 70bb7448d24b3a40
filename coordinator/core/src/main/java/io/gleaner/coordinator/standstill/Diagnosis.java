package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.standstill.Facts.Idle;
import io.gleaner.failure.FrontEnd;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.StartReading.Starts;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.ledger.WriteConditions;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Decides why a Job stands still. It is a pure function of the {@link Facts}. If several causes
 * hold, it names the one that has to be removed first. {@link Explanations} has the wording.
 */
public final class Diagnosis {
  /** How long a worker may take to start an item that could start. */
  static final long START_MILLIS = 2_000;

  /** How long nothing must have run before a standstill without a known cause is reported. */
  static final long UNKNOWN_AFTER_MILLIS = 60_000;

  /**
   * How long {@code onEnd} may run, how long an end may wait for it, and how often it may throw.
   */
  private static final long END_HANGS_AFTER_MILLIS = 60_000;

  private static final long END_UNCLAIMED_MILLIS = 20_000;
  private static final int END_FAILURES = 3;

  private Diagnosis() {}

  /** Returns why the Job stands still, or nothing if it moves, waits on purpose or is over. */
  public static Optional<StandstillReport> of(Facts facts) {
    return of(facts, FrontEnd.RUN);
  }

  /** Works like {@link #of(Facts)}, and words the remedy for the user of a front end. */
  static Optional<StandstillReport> of(Facts facts, FrontEnd frontEnd) {
    JobSnapshot job = facts.job();
    Explanations say = new Explanations(job, facts.positions(), frontEnd);
    WriteConditions server = facts.probe().server();
    if (job.view().isOver()) {
      return ofEnd(job);
    } else if (job.ended()) {
      boolean awaitsHost = !job.view().quiescent() && job.hasLostHolder();
      return awaitsHost ? Optional.of(say.lostHost()) : stuckHolder(job).map(say::workerError);
    } else if (job.view().suspended()) {
      return Optional.of(say.suspended());
    } else if (server.isOverMemoryLimit() || facts.probe().refusesWrites()) {
      return Optional.of(say.ledgerFull(server));
    } else if (!server.diskError().isEmpty()) {
      return Optional.of(say.ledgerDisk(server));
    } else if (server.lacksReplicas()) {
      return Optional.of(say.replicasMissing(server));
    } else if (job.resultsAreFull() && job.unfinished() > 0) {
      return Optional.of(say.resultsFull());
    } else if (facts.probe().outputWaits()) {
      return Optional.of(say.outputWaits());
    } else if (job.soloWaiters().count() > 0 && areAllItemsStuck(job)) {
      return Optional.of(say.itemsWaiting(facts.waits().solo()));
    } else if (job.pausedMillis() > 0
        || facts.waits().pause().isPresent()
        || isBetweenPauses(job)) {
      return Optional.of(say.paused(facts.waits().pause(), facts.unchangedMillis().orElse(0)));
    }
    return facts
        .probe()
        .idle()
        .filter(idle -> !mayBeRunning(job, idle.starts()))
        .flatMap(idle -> ofIdleJob(facts, idle, say));
  }

  /** Returns why the end of a submitted Job is not handled. That needs no further facts. */
  public static Optional<StandstillReport> ofEnd(JobSnapshot job) {
    Submission submission = job.submission().orElse(null);
    if (submission == null
        || submission.deleting()
        || job.total() < 0
        || job.told()
        || !job.view().isOver()) {
      return Optional.empty();
    }
    Submission.End end = submission.end();
    Explanations say = new Explanations(job);
    boolean isClaimed = end.claimedAt() > 0 && job.now() < end.claimedUntil();
    long dueSince = Math.max(job.endedAt(), Math.max(end.claimedUntil(), end.callbackUntil()));
    if (isClaimed && job.now() - end.claimedAt() >= END_HANGS_AFTER_MILLIS) {
      return Optional.of(say.endHangs(job.now() - end.claimedAt()));
    } else if (end.needsCallback() && job.now() - dueSince >= END_UNCLAIMED_MILLIS) {
      return Optional.of(say.endHasNoWorker());
    }
    return end.failures() >= END_FAILURES ? Optional.of(say.endFails(end)) : Optional.empty();
  }

  /** Returns why the messages of a later round do not run yet, unless it has been cancelled. */
  public static Optional<StandstillReport> of(JobSnapshot job, LaterRound round) {
    return round.cancelled()
        ? Optional.empty()
        : Optional.of(new Explanations(job).laterRound(round));
  }

  /** Finds a worker whose error keeps it from returning an item to a Job that has ended. */
  private static Optional<WorkerInfo> stuckHolder(JobSnapshot job) {
    return job.responsiveWorkers().stream()
        .filter(it -> !job.view().quiescent() && it.heldItems() > 0)
        .map(RegisteredWorker::info)
        .filter(it -> it.running() == 0 && !it.error().isEmpty())
        .findFirst();
  }

  private static Optional<StandstillReport> ofIdleJob(Facts facts, Idle idle, Explanations say) {
    JobSnapshot job = facts.job();
    List<RegisteredWorker> workers = job.responsiveWorkers();
    boolean lacksWorker = workers.isEmpty() && !idle.waitsForTurn();
    boolean isSealed = job.total() >= 0;
    boolean isDelayed = job.now() < idle.starts().delayedUntil() + START_MILLIS;
    Optional<RegisteredWorker> failing =
        workers.stream().filter(it -> !it.info().error().isEmpty()).findFirst();
    SortedMap<Long, String> unfit = ItemFit.reasons(idle.backlog(), List.of());

    if (idle.fillerBlocked()) {
      return Optional.of(say.brokerBlocked());
    } else if (job.hasLostHolder() && job.unfinished() <= heldByLostHosts(job)) {
      return Optional.of(say.lostHost());
    } else if (!isSealed
        && (job.unfinished() == 0
            || job.submission().isPresent()
            || waitsForSeal(job, workers, idle))) {
      return Optional.of(say.notSealed());
    } else if (isSealed && idle.queue() instanceof QueueState.Deleted) {
      // The workers report that too, but cannot say how to get the items back.
      return Optional.of(say.itemsMissing(idle.queue()));
    } else if (facts.probe().server().memoryFull() && !workers.isEmpty() && !isDelayed) {
      return Optional.of(say.ledgerFull(facts.probe().server()));
    } else if (failing.isPresent()) {
      return Optional.of(say.workerError(failing.get().info()));
    } else if (lacksWorker && idle.waitingWorker().isPresent()) {
      return Optional.of(say.workerCannotJoin(idle.waitingWorker().get()));
    } else if (!isDelayed && areItemsMissing(facts, idle)) {
      return Optional.of(say.itemsMissing(idle.queue()));
    } else if (lacksWorker) {
      return Optional.of(say.noWorker(idle));
    } else if (!workers.isEmpty()
        && workers.stream().allMatch(it -> it.info().state().equals(WorkerInfo.FULL))) {
      return Optional.of(say.retriesWaiting());
    } else if (isDelayed) {
      return Optional.empty();
    } else if (idle.queue() instanceof QueueState.Unreachable queue) {
      return Optional.of(say.brokerUnreachable(queue.error()));
    } else if (idle.waitsForTurn() || waitsForOtherJobs(job)) {
      return Optional.empty();
    } else if (!unfit.isEmpty()) {
      return Optional.of(say.noWorkerFits(unfit));
    } else if (job.hasLostHolder()) {
      return Optional.of(say.lostHost());
    }
    long idleMillis = idleMillis(facts, idle.starts());
    return idleMillis < UNKNOWN_AFTER_MILLIS
        ? Optional.empty()
        : Optional.of(say.unknown(idleMillis, idle.queue()));
  }

  /** An isolated item of a submitted Job starts only when those of its worker's other Jobs end. */
  private static boolean waitsForOtherJobs(JobSnapshot job) {
    return job.submission().isPresent()
        && job.responsiveWorkers().stream()
            .anyMatch(it -> it.info().state().equals(WorkerInfo.ISOLATING));
  }

  /** Returns true if some items have succeeded, and all others have asked to wait twice since. */
  static boolean areAllItemsStuck(JobSnapshot job) {
    return job.done() > 0 && job.soloWaiters().stuck() >= Math.max(1, job.unfinished());
  }

  /** A short pause is often over when the Job is looked at, although the next one follows. */
  static boolean isBetweenPauses(JobSnapshot job) {
    return areAllItemsStuck(job) && !job.responsiveWorkers().isEmpty() && !isRunning(job);
  }

  /** Returns true if the summary shows a running item at a worker whose heartbeats arrive. */
  static boolean isRunning(JobSnapshot job) {
    long overdueMillis = job.spec().shortLeaseMillis() / 2;
    return job.leased() > heldByLostHosts(job)
        && job.workers().stream()
            .anyMatch(it -> it.info().running() > 0 && job.now() - it.seenAt() < overdueMillis);
  }

  /** Also allows for an item that has started since its worker's last heartbeat. */
  static boolean mayBeRunning(JobSnapshot job, Starts starts) {
    List<RegisteredWorker> workers = job.responsiveWorkers();
    long startedBy = starts.lastAt() + START_MILLIS;
    return job.leased() > heldByLostHosts(job)
        ? workers.stream().anyMatch(it -> it.info().running() > 0 || it.seenAt() < startedBy)
        : !workers.isEmpty() && job.now() < startedBy;
  }

  private static long heldByLostHosts(JobSnapshot job) {
    return job.workers().stream().filter(job::isSilent).mapToLong(it -> it.heldItems()).sum();
  }

  /** An item that has found others keeps its lease, and is committed only after the seal. */
  private static boolean waitsForSeal(JobSnapshot job, List<RegisteredWorker> workers, Idle idle) {
    return !workers.isEmpty()
        && (job.leased() > 0 || (idle.queue().isEmpty() && holdNothing(workers)));
  }

  /**
   * A message may be on its way to a worker, or be withheld for one that has just died. So it takes
   * time to be sure, unless the broker shows that it has removed messages. Those of a submitted Job
   * are soon put back.
   */
  private static boolean areItemsMissing(Facts facts, Idle idle) {
    JobSnapshot job = facts.job();
    return job.total() >= 0
        && idle.queue().isEmpty()
        && !job.hasLostHolder()
        && holdNothing(job.responsiveWorkers())
        && ((idle.queue().returned() > 0 && job.submission().isEmpty())
            || idleMillis(facts, idle.starts()) >= 2 * job.spec().shortLeaseMillis());
  }

  private static boolean holdNothing(List<RegisteredWorker> workers) {
    return workers.stream().allMatch(it -> it.info().state().equals(WorkerInfo.IDLE));
  }

  /** Returns the time since an item last started, ended or fell due, or a worker came or went. */
  private static long idleMillis(Facts facts, Starts starts) {
    JobSnapshot job = facts.job();
    long since = Math.max(job.openedAt(), Math.max(starts.lastAt(), starts.delayedUntil()));
    for (RegisteredWorker worker : job.workers()) {
      since = Math.max(since, job.isSilent(worker) ? worker.seenAt() : worker.registeredAt());
    }
    return Math.min(job.now() - since, facts.unchangedMillis().orElse(Long.MAX_VALUE));
  }
}
