package io.gleaner.coordinator.lifecycle;

import io.gleaner.ledger.JobSnapshot;

/**
 * The outcome of a run.
 *
 * @param job the Job's state after the last worker ended; the Job has not ended if the run was
 *     stopped
 * @param shown whether all results were printed
 */
public record RunEnd(JobSnapshot job, boolean shown) {}
