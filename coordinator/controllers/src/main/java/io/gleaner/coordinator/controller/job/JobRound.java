package io.gleaner.coordinator.controller.job;

import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobDecision.JobAction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The mutable state of one reconciliation: its inputs, and the status and actions computed so far.
 */
final class JobRound {
  final JobSpec spec;
  final Instant now;
  final List<ObservedWorker> workers;

  /**
   * The workers that have not ended and had not been asked to stop when this reconciliation began.
   */
  final List<ObservedWorker> active;

  @Nullable Instant startTime;

  /** The number of workers that will be active once the actions have been carried out. */
  int remaining;

  int terminating;

  /**
   * The number of succeeded workers, or of succeeded indexes in an Indexed Job, including those
   * first seen in this reconciliation.
   */
  int succeeded;

  /**
   * The number of failures counted in {@code status.failed}. In contrast, {@link #failures} also
   * includes failed workers that are not settled yet.
   */
  int failed;

  int failures;
  IndexRanges completedIndexes;
  @Nullable IndexRanges failedIndexes;
  Backoff backoff;

  /**
   * Maps an index to its last failed worker, which is not counted until its replacement has
   * started.
   */
  final Map<Integer, ObservedWorker> awaitingReplacement = new HashMap<>();

  private int ready;
  private final List<JobCondition> conditions;
  private final Set<String> settled;
  private final List<JobAction> actions = new ArrayList<>();
  private @Nullable Instant nextReconcileAt;

  JobRound(JobSpec spec, JobStatus status, List<ObservedWorker> observed, Instant now) {
    this.spec = spec;
    this.now = now;
    workers = List.copyOf(observed);
    active = workers.stream().filter(ObservedWorker::isActive).toList();
    startTime = status.startTime();
    remaining = active.size();
    ready = (int) active.stream().filter(worker -> worker.readySince() != null).count();
    terminating = (int) workers.stream().filter(ObservedWorker::isTerminating).count();
    succeeded = status.succeeded();
    failed = status.failed();
    completedIndexes = status.completedIndexes();
    failedIndexes = status.failedIndexes();
    backoff = status.backoff();
    conditions = new ArrayList<>(status.conditions());
    settled = new HashSet<>(workers.stream().map(ObservedWorker::id).toList());
    settled.retainAll(status.settled());
  }

  JobDecision decision() {
    JobStatus status =
        new JobStatus(
            startTime,
            condition(ConditionType.COMPLETE).map(JobCondition::since).orElse(null),
            remaining,
            ready,
            terminating,
            succeeded,
            failed,
            completedIndexes,
            failedIndexes,
            conditions,
            backoff,
            settled);
    Optional<Duration> after =
        Optional.ofNullable(nextReconcileAt).map(time -> Duration.between(now, time));
    return new JobDecision(status, List.copyOf(actions), after);
  }

  Optional<JobCondition> condition(ConditionType type) {
    return conditions.stream().filter(c -> c.type() == type && c.status()).findFirst();
  }

  /**
   * Sets a condition. If the condition already has this status, it is left unchanged and keeps its
   * transition time.
   */
  void setCondition(ConditionType type, boolean status, String reason, String message) {
    JobCondition wanted = new JobCondition(type, status, reason, message, now);
    conditions.replaceAll(c -> c.type() == type && c.status() != status ? wanted : c);
    if (conditions.stream().noneMatch(c -> c.type() == type)) {
      conditions.add(wanted);
    }
  }

  boolean isSettled(ObservedWorker worker) {
    return settled.contains(worker.id());
  }

  /**
   * Marks a worker as accounted for, so that later reconciliations do not count it. Returns false
   * if it was already marked.
   */
  boolean settle(ObservedWorker worker) {
    return settled.add(worker.id());
  }

  void start(CompletionSlot place) {
    actions.add(new JobAction.Start(place));
    remaining++;
  }

  void stop(ObservedWorker worker) {
    actions.add(new JobAction.Stop(worker.id()));
    remaining--;
    terminating++;
    ready -= worker.readySince() == null ? 0 : 1;
  }

  /**
   * Returns whether {@code time} is in the future. If it is, this also schedules the next
   * reconciliation for no later than that time.
   */
  boolean waitsFor(Instant time) {
    boolean inFuture = now.isBefore(time);
    if (inFuture && (nextReconcileAt == null || time.isBefore(nextReconcileAt))) {
      nextReconcileAt = time;
    }
    return inFuture;
  }
}
