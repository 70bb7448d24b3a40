package io.gleaner.coordinator.watch.progress;

import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;

/**
 * The figures that every Job has in the metrics, whether or not its whole summary is read.
 *
 * @param cancelled whether the Job has failed because somebody cancelled it
 * @param total the number of items, or -1 until the Job is sealed
 * @param endedAt when the Job ended, in milliseconds since the epoch; 0 if it is active or the time
 *     is unknown
 */
public record JobFigures(
    String name, Phase phase, boolean cancelled, long total, long done, long failed, long endedAt) {
  public static JobFigures of(JobSnapshot job) {
    return new JobFigures(
        job.job(),
        job.view().phase(),
        job.view().reason().equals(JobView.CANCELLED),
        job.total(),
        job.done(),
        job.failed(),
        job.endedAt());
  }
}
