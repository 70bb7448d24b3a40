package io.gleaner.coordinator.controller.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of one reconciliation of a Job.
 *
 * @param status the new status, which the caller must store before it carries out the actions
 * @param actions the actions to carry out, in this order
 * @param requeueAfter the delay after which to reconcile again even if nothing changes, or empty if
 *     no timer is needed
 */
public record JobDecision(
    JobStatus status, List<JobAction> actions, Optional<Duration> requeueAfter) {
  /** An action that the reconciler's caller must carry out. */
  public sealed interface JobAction {
    /**
     * Starts one worker for a completion slot. The caller must report the same slot whenever it
     * observes that worker.
     */
    record Start(CompletionSlot place) implements JobAction {}

    /** Asks an active worker to stop gracefully. */
    record Stop(String workerId) implements JobAction {}

    /**
     * Deletes the Job and whatever its workers left behind, because ttlSecondsAfterFinished has
     * expired.
     */
    record Delete() implements JobAction {}
  }
}
