package io.gleaner.coordinator.control.service;

import io.gleaner.coordinator.job.Backoff;
import io.gleaner.coordinator.job.IndexRanges;
import io.gleaner.coordinator.job.JobCondition;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobDecision;
import io.gleaner.coordinator.job.JobReconciler;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.job.JobStatus;
import io.gleaner.coordinator.job.ObservedWorker;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.Phase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What to do about a WorkQueueJob's workers: the ledger has the last word of its end. Pure. */
final class WorkQueueReconciler {
  /**
   * Decides. Seen is null if the ledger could not be asked; the ends of silent workers say nothing;
   * new workers start only if ready, and no end is final while results are open.
   */
  static JobDecision of(
      JobSpec wanted,
      JobStatus before,
      List<ObservedWorker> workers,
      @Nullable JobSummary seen,
      Set<String> silent,
      boolean ready,
      boolean open,
      Instant now) {
    Phase phase = seen == null ? null : seen.view().phase();
    boolean reopened = before.isFinished() && phase == Phase.ACTIVE;
    JobStatus status = reopened ? reopened(before, now) : before;
    int active = (int) workers.stream().filter(ObservedWorker::isActive).count();
    if (!status.isFinished()) {
      Set<String> settled = new HashSet<>(status.settled());
      settled.addAll(silent);
      List<JobCondition> conditions =
          seen == null || phase == Phase.ACTIVE
              ? status.conditions()
              : announced(status.conditions(), seen, active > 0, now);
      status = status.with(conditions, settled);
    }
    JobSpec spec = wanted;
    if (phase == Phase.COMPLETE) {
      // Nothing can fail any more, and no worker is started.
      spec = spec.withParallelism(active).withoutLimits();
    } else if (!ready && !spec.suspend()) {
      spec = spec.withParallelism(Math.min(spec.parallelism(), active));
    }
    return JobReconciler.reconcile(spec, status, workers, open, now);
  }

  /** The conditions with the end that the ledger has decided, in place of an announced failure. */
  private static List<JobCondition> announced(
      List<JobCondition> before, JobSummary figures, boolean active, Instant now) {
    boolean failed = figures.view().phase() == Phase.FAILED;
    ConditionType type = failed ? ConditionType.FAILURE_TARGET : ConditionType.SUCCESS_CRITERIA_MET;
    String reason = failed ? figures.view().reason() : JobCondition.COMPLETIONS_REACHED;
    boolean known = before.stream().anyMatch(it -> it.type() == type && it.reason().equals(reason));
    if (failed && known) {
      return before;
    }
    List<JobCondition> conditions = new ArrayList<>(before);
    conditions.removeIf(there -> there.type() == ConditionType.FAILURE_TARGET);
    // Workers that run find out by themselves that all is done, and their exit codes count.
    if (failed || !(known || active)) {
      String tolerated = "%s items are done; %s failed, no more than is tolerated";
      String done =
          figures.failed() == 0
              ? "All items are done: " + figures.done()
              : tolerated.formatted(figures.done(), figures.failed());
      String message = failed ? failure(figures) : done;
      conditions.add(new JobCondition(type, true, reason, message, now));
    }
    return conditions;
  }

  /** The status of a Job that had ended and is open again: it begins anew. */
  private static JobStatus reopened(JobStatus status, Instant now) {
    List<JobCondition> left =
        status.conditions().stream().filter(it -> it.type() == ConditionType.SUSPENDED).toList();
    return new JobStatus(
        now, null, 0, 0, 0, 0, 0, IndexRanges.NONE, null, left, Backoff.NONE, status.settled());
  }

  private static String failure(JobSummary it) {
    return switch (it.view().reason()) {
      case "FailedItems" -> it.failed() + " of " + it.total() + " items failed for good";
      case "MaxFailedItemsExceeded" ->
          it.failed() + " items failed for good, more than maxFailedItems";
      case "FailurePolicy" -> "An item's exit code failed the Job, by onExit";
      case "ItemsLost" -> "Items were in neither the queue nor with a worker";
      default -> "The ledger has failed the Job: " + it.view().reason();
    };
  }
}
