package io.gleaner.coordinator.job;

import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobDecision.JobAction;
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

/** One reconciliation: what it looks at, and the status and actions it comes to. */
final class JobRound {
  final JobSpec spec;
  final Instant now;
  final List<ObservedWorker> workers;

  /** Those of {@link #workers} that are there and nobody has asked to stop. */
  final List<ObservedWorker> active;

  @Nullable Instant startTime;

  /** How many are active once the actions are carried out. */
  int remaining;

  int terminating;

  /** How many have succeeded, or how many indexes have; those that ended just now are with them. */
  int succeeded;

  /** The failures that the status counts; {@link #failures} has those that it counts later too. */
  int failed;

  int failures;
  IndexRanges completedIndexes;
  @Nullable IndexRanges failedIndexes;
  Backoff backoff;

  /** Failed workers that are counted only when their replacement starts, by index. */
  final Map<Integer, ObservedWorker> awaitingReplacement = new HashMap<>();

  private int ready;
  private final List<JobCondition> conditions;
  private final Set<String> settled;
  private final List<JobAction> actions = new ArrayList<>();
  private @Nullable Instant due;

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
    Optional<Duration> after = Optional.ofNullable(due).map(time -> Duration.between(now, time));
    return new JobDecision(status, List.copyOf(actions), after);
  }

  Optional<JobCondition> condition(ConditionType type) {
    return conditions.stream().filter(c -> c.type() == type && c.status()).findFirst();
  }

  /** Notes a condition; one that was so already stays as it is, with its time. */
  void note(ConditionType type, boolean status, String reason, String message) {
    JobCondition wanted = new JobCondition(type, status, reason, message, now);
    conditions.replaceAll(c -> c.type() == type && c.status() != status ? wanted : c);
    if (conditions.stream().noneMatch(c -> c.type() == type)) {
      conditions.add(wanted);
    }
  }

  boolean isSettled(ObservedWorker worker) {
    return settled.contains(worker.id());
  }

  /** The worker's end is counted, or says nothing about the Job; false if that was so before. */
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

  /** Whether a time is still to come; if so, the next round is due then at the latest. */
  boolean waitsFor(Instant time) {
    boolean ahead = now.isBefore(time);
    if (ahead && (due == null || time.isBefore(due))) {
      due = time;
    }
    return ahead;
  }
}
