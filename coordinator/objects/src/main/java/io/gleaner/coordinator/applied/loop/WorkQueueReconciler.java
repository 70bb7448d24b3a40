package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.controller.job.Backoff;
import io.gleaner.coordinator.controller.job.IndexRanges;
import io.gleaner.coordinator.controller.job.JobCondition;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobDecision;
import io.gleaner.coordinator.controller.job.JobReconciler;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.ObservedWorker;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which workers of a WorkQueueJob to start and stop, and computes its status. The ledger's
 * outcome takes precedence over the workers' exit codes. The class does no I/O.
 */
final class WorkQueueReconciler {
  /**
   * Returns the Job's next status and the actions to take.
   *
   * @param seen the ledger's summary, or null if the ledger could not be read
   * @param uncountable the ids of ended workers that count neither as successes nor as failures
   * @param ready whether new workers may start
   * @param collectingResults true while results are still being collected, which keeps the Job from
   *     being marked finished
   */
  static JobDecision of(
      JobSpec wanted,
      JobStatus before,
      List<ObservedWorker> workers,
      @Nullable JobSnapshot seen,
      Set<String> uncountable,
      boolean ready,
      boolean collectingResults,
      Instant now) {
    Phase phase = seen == null ? null : seen.view().phase();
    boolean reopened = before.isFinished() && phase == Phase.ACTIVE;
    JobStatus status = reopened ? reopened(before, now) : before;
    int active = (int) workers.stream().filter(ObservedWorker::isActive).count();
    if (!status.isFinished()) {
      Set<String> settled = new HashSet<>(status.settled());
      settled.addAll(uncountable);
      List<JobCondition> conditions =
          seen == null || phase == Phase.ACTIVE
              ? status.conditions()
              : withLedgerOutcome(status.conditions(), seen, active > 0, now);
      status = status.with(conditions, settled);
    }
    JobSpec spec = wanted;
    if (phase == Phase.COMPLETE) {
      // All items are finished, so no limit may fail the Job any more and no new worker is needed.
      spec = spec.withParallelism(active).withoutLimits();
    } else if (!ready && !spec.suspend()) {
      spec = spec.withParallelism(Math.min(spec.parallelism(), active));
    }
    return JobReconciler.reconcile(spec, status, workers, collectingResults, now);
  }

  /**
   * Returns the conditions updated with the outcome that the ledger has decided. That outcome
   * replaces an earlier FailureTarget condition.
   */
  private static List<JobCondition> withLedgerOutcome(
      List<JobCondition> before, JobSnapshot summary, boolean active, Instant now) {
    boolean failed = summary.view().phase() == Phase.FAILED;
    ConditionType type = failed ? ConditionType.FAILURE_TARGET : ConditionType.SUCCESS_CRITERIA_MET;
    String reason = failed ? summary.view().reason() : JobCondition.COMPLETIONS_REACHED;
    boolean known = before.stream().anyMatch(it -> it.type() == type && it.reason().equals(reason));
    if (failed && known) {
      return before;
    }
    List<JobCondition> conditions = new ArrayList<>(before);
    conditions.removeIf(condition -> condition.type() == ConditionType.FAILURE_TARGET);
    // Declare success only when no worker is active. Running workers notice by themselves that all
    // items are done, and their exit codes are counted.
    if (failed || !(known || active)) {
      String tolerated = "%s items are done; %s failed, no more than is tolerated";
      String done =
          summary.failed() == 0
              ? "All items are done: " + summary.done()
              : tolerated.formatted(summary.done(), summary.failed());
      String message = failed ? failure(summary) : done;
      conditions.add(new JobCondition(type, true, reason, message, now));
    }
    return conditions;
  }

  /**
   * Returns a fresh status for a finished Job that has become active again, as it does after a
   * retry.
   */
  private static JobStatus reopened(JobStatus status, Instant now) {
    List<JobCondition> left =
        status.conditions().stream().filter(it -> it.type() == ConditionType.SUSPENDED).toList();
    return new JobStatus(
        now, null, 0, 0, 0, 0, 0, IndexRanges.NONE, null, left, Backoff.NONE, status.settled());
  }

  private static String failure(JobSnapshot it) {
    return switch (it.view().reason()) {
      case "FailedItems" -> it.failed() + " of " + it.total() + " items failed for good";
      case "MaxFailedItemsExceeded" ->
          it.failed() + " items failed for good, more than maxFailedItems";
      case "FailurePolicy" -> "An item's exit code failed the Job, by onExit";
      case "Cancelled" -> "The Job was cancelled";
      case "ItemsLost" -> "Items were in neither the queue nor with a worker";
      default -> "The ledger has failed the Job: " + it.view().reason();
    };
  }
}
