package io.gleaner.coordinator.picture;

import io.gleaner.coordinator.picture.Durations.Spread;
import io.gleaner.coordinator.picture.JobHistory.Course;
import io.gleaner.coordinator.picture.Timeline.Lane;
import io.gleaner.coordinator.picture.WorkerAtWork.Running;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading.ItemInHand;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * All that there is to see of a Job at one moment. Times are in milliseconds.
 *
 * @param total how many items there are, once that is known
 * @param elapsed since the Job was opened, up to its end if it has one; empty where nobody knows
 *     when that was
 * @param perSecond how many items end in a second, if that is known yet
 * @param left a forecast of when the last item will have ended; empty without a rate or a total,
 *     and when only stragglers are left
 * @param workers the registered workers, by their ids
 */
public record JobPicture(
    JobSummary job,
    OptionalLong total,
    OptionalLong elapsed,
    OptionalDouble perSecond,
    OptionalLong left,
    List<WorkerAtWork> workers,
    FailedItems failed,
    Spread durations,
    Course course,
    List<Lane> lanes) {
  /** With fewer items in the time that the rate is over, chance has too much of a say in it. */
  private static final double ENOUGH_PER_SECOND = 0.5;

  /**
   * Draws the picture.
   *
   * @param total how many items there will be, where that is known before the ledger is told
   * @param ofLate how many items ended in a second of late, if that is known
   * @param history what the outcomes so far tell; without any, what follows from them is missing
   */
  public static JobPicture of(
      JobSummary job,
      OptionalLong total,
      List<ItemInHand> inHand,
      FailedItems failed,
      OptionalDouble ofLate,
      JobHistory history) {
    Spread durations = history.spread();
    Course course = history.course();
    boolean over = job.ended();
    OptionalLong all = job.total() < 0 ? total : OptionalLong.of(job.total());
    List<WorkerAtWork> workers = WorkerAtWork.all(job, inHand, durations);
    long slow = workers.stream().flatMap(it -> it.items().stream()).filter(Running::slow).count();
    long end = over ? course.from() + course.width() * course.done().size() : job.now();
    OptionalLong elapsed =
        over && course.done().isEmpty()
            ? OptionalLong.empty()
            : OptionalLong.of(Math.max(0, end - job.openedAt()));
    OptionalDouble perSecond =
        over
            ? OptionalDouble.empty()
            : rate(job.running() - slow, ofLate, durations.mean(), job.spec().stepMicros());
    return new JobPicture(
        job,
        all,
        elapsed,
        perSecond,
        left(job, all.orElse(0) - job.done() - job.failed(), slow, perSecond),
        workers,
        failed,
        durations,
        course,
        history.lanes(workers, job.now()));
  }

  /**
   * Of long items too few end to be counted: then their mean says how many do, unless the Job's
   * rate lets fewer start.
   */
  private static OptionalDouble rate(long running, OptionalDouble ofLate, long mean, long step) {
    return ofLate.orElse(0) < ENOUGH_PER_SECOND && mean > 0 && running > 0
        ? OptionalDouble.of(Math.min(running * 1_000.0 / mean, 1_000_000.0 / Math.max(1, step)))
        : ofLate;
  }

  /** When a straggler ends nobody knows. */
  private static OptionalLong left(JobSummary job, long open, long slow, OptionalDouble perSecond) {
    return open > slow && perSecond.orElse(0) > 0 && !job.view().suspended()
        ? OptionalLong.of(Math.round(open * 1_000.0 / perSecond.getAsDouble()))
        : OptionalLong.empty();
  }
}
