package io.gleaner.coordinator.watch.statistics;

import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.watch.statistics.Durations.Spread;
import io.gleaner.coordinator.watch.statistics.JobHistory.Course;
import io.gleaner.coordinator.watch.statistics.Timeline.Lane;
import io.gleaner.coordinator.watch.statistics.WorkerAtWork.Running;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * Everything that the page, the report and the terminal show of a Job at one moment. Times are in
 * milliseconds.
 *
 * @param counts the counts of the whole list
 * @param elapsed the time from the Job's creation until now, or until its end; empty if the end
 *     time is unknown
 * @param perSecond how many items end per second, once that is known
 * @param left the estimated time until the last item ends; empty without a rate or a total, and
 *     when only stragglers are left
 * @param workers the registered workers, ordered by id
 * @param kept the first of the items whose results come from earlier versions of the list
 * @param standstill why the Job stands still, or an empty text
 */
public record JobOverview(
    JobSnapshot job,
    ListCounts counts,
    OptionalLong elapsed,
    OptionalDouble perSecond,
    OptionalLong left,
    List<WorkerAtWork> workers,
    FailedItems failed,
    Spread durations,
    Course course,
    List<Lane> lanes,
    UsageHistory.Usage usage,
    List<JobHistory.KeptItem> kept,
    String standstill) {
  /** Below this many items per second, the measured rate is too noisy to use. */
  private static final double ENOUGH_PER_SECOND = 0.5;

  /**
   * Combines the ledger's state with the history of results.
   *
   * @param total the number of items, if it is known before the Job is sealed
   * @param recentRate how many items per second ended recently, if that is known
   * @param history the statistics of the results so far, which may be empty
   */
  public static JobOverview of(
      JobSnapshot job,
      OptionalLong total,
      List<LeasedItem> leasedItems,
      FailedItems failed,
      OptionalDouble recentRate,
      JobHistory history) {
    Spread durations = history.spread();
    Course course = history.course();
    boolean over = job.ended();
    ListCounts counts = ListCounts.of(job, total, history.earlier());
    List<WorkerAtWork> workers = WorkerAtWork.all(job, leasedItems, durations);
    long slow = workers.stream().flatMap(it -> it.items().stream()).filter(Running::slow).count();
    long end = over ? course.from() + course.width() * course.done().size() : job.now();
    OptionalLong elapsed =
        over && course.done().isEmpty()
            ? OptionalLong.empty()
            : OptionalLong.of(Math.max(0, end - job.openedAt()));
    OptionalDouble perSecond =
        over || job.view().suspended()
            ? OptionalDouble.empty()
            : rate(job.running() - slow, recentRate, durations.mean(), job.spec().stepMicros());
    return new JobOverview(
        job,
        counts,
        elapsed,
        perSecond,
        left(job, counts.total().orElse(0) - counts.done() - job.failed(), slow, perSecond),
        workers,
        failed,
        durations,
        course,
        history.lanes(workers, job.now()),
        history.usage(),
        history.kept(),
        "");
  }

  /** Returns this overview with more details about its workers. */
  public JobOverview withWorkers(UnaryOperator<List<WorkerAtWork>> detail) {
    return new JobOverview(
        job,
        counts,
        elapsed,
        perSecond,
        left,
        detail.apply(workers),
        failed,
        durations,
        course,
        lanes,
        usage,
        kept,
        standstill);
  }

  /** Returns this overview with the explanation of a standstill. */
  public JobOverview withStandstill(String message) {
    return new JobOverview(
        job, counts, elapsed, perSecond, left, workers, failed, durations, course, lanes, usage,
        kept, message);
  }

  /**
   * Returns the measured rate. If too few items end to measure it, the rate is estimated from their
   * mean duration, and capped by the Job's rate limit.
   */
  private static OptionalDouble rate(
      long running, OptionalDouble recentRate, long mean, long step) {
    return recentRate.orElse(0) < ENOUGH_PER_SECOND && mean > 0 && running > 0
        ? OptionalDouble.of(Math.min(running * 1_000.0 / mean, 1_000_000.0 / Math.max(1, step)))
        : recentRate;
  }

  /**
   * Returns the leader's estimate of the remaining time if it makes any. Otherwise the time follows
   * from the rate, unless only stragglers are left.
   */
  private static OptionalLong left(
      JobSnapshot job, long open, long slow, OptionalDouble perSecond) {
    if (job.ended()
        || job.view().suspended()
        || job.view().draining()
        || job.estimatedMillis() == 0) {
      return OptionalLong.empty();
    }
    if (job.estimatedMillis() > 0) {
      return OptionalLong.of(job.estimatedMillis());
    }
    return open > slow && perSecond.orElse(0) > 0
        ? OptionalLong.of(Math.round(open * 1_000.0 / perSecond.getAsDouble()))
        : OptionalLong.empty();
  }
}
