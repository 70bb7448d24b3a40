package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.coordinator.watch.page.PageSource;
import io.gleaner.coordinator.watch.progress.JobFigures;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.redis.ListedJob;
import io.gleaner.ledger.redis.StoredJob;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * One Job as the monitor has last seen it.
 *
 * @param status one word, such as Running or Failed
 * @param reason why the Job has failed; otherwise empty
 * @param kept how many done items an update has left out of the Job's own counts
 * @param createdAt when the Job was created, in milliseconds since the epoch
 * @param perSecond how many items have recently ended each second, if that is known
 * @param watched the Job's summary and standstill, if the monitor follows it
 * @param isOtherVersion whether the Job is stored in a format that this version does not use
 */
record MonitoredJob(
    JobFigures figures,
    String status,
    String reason,
    long kept,
    long createdAt,
    OptionalDouble perSecond,
    Optional<WatchedJob> watched,
    boolean isOtherVersion) {
  /** These causes end by themselves or by the user's own next step, so they raise no alarm. */
  private static final Set<Cause> HARMLESS = Set.of(Cause.SUSPENDED, Cause.NOT_SEALED);

  static MonitoredJob of(String name, ListedJob job) {
    StoredJob stored = job.stored();
    return new MonitoredJob(
        new JobFigures(
            name,
            Objects.requireNonNullElse(stored.phase(), Phase.ACTIVE),
            job.reason().equals(JobView.CANCELLED),
            stored.total(),
            stored.done(),
            job.failed(),
            job.endedAt()),
        LastSeen.of(stored, stored.attended() ? "Running" : LastSeen.INTERRUPTED).status(),
        job.reason(),
        job.spec().map(LedgerSpec::keptItems).orElse(0L),
        job.createdAt(),
        OptionalDouble.empty(),
        Optional.empty(),
        stored.isOlder() || stored.isNewer());
  }

  static MonitoredJob of(WatchedJob watched, OptionalDouble perSecond) {
    JobSnapshot job = watched.summary();
    return new MonitoredJob(
        JobFigures.of(job),
        PageSource.statusOf(job),
        job.view().reason(),
        job.spec().keptItems(),
        job.createdAt(),
        perSecond,
        Optional.of(watched),
        /* isOtherVersion= */ false);
  }

  String name() {
    return figures.name();
  }

  boolean ended() {
    return figures.phase().terminal();
  }

  /** Returns when the Job ended, or when it was created if it is open or its end is unknown. */
  long changedAt() {
    return Math.max(createdAt, figures.endedAt());
  }

  Optional<Cause> standstill() {
    return watched.flatMap(WatchedJob::standstill).map(it -> it.cause());
  }

  /** Returns false for a cancelled Job, because whoever cancelled it knows of its end. */
  boolean hasFailures() {
    return !figures.cancelled() && (figures.phase() == Phase.FAILED || figures.failed() > 0);
  }

  boolean needsAttention() {
    return hasFailures() || standstill().filter(cause -> !HARMLESS.contains(cause)).isPresent();
  }
}
