package io.gleaner.coordinator.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a reconciliation comes to: a status, which is to be kept before the actions are carried out
 * in their order, and when to reconcile again although nothing happens.
 */
public record JobDecision(
    JobStatus status, List<JobAction> actions, Optional<Duration> requeueAfter) {
  /** What the caller is to do. */
  public sealed interface JobAction {
    /** Start one worker for a place, which is shown again with it as long as it is observed. */
    record Start(CompletionSlot place) implements JobAction {}

    /** Ask a worker that was observed active to stop gracefully. */
    record Stop(String workerId) implements JobAction {}

    /** Delete the Job and what is left of its workers: ttlSecondsAfterFinished is over. */
    record Delete() implements JobAction {}
  }
}
