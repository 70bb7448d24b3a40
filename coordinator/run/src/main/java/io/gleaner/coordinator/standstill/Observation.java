package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.standstill.Facts.Probe;
import io.gleaner.coordinator.standstill.Facts.Waits;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.ServerState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Turns a series of summaries into {@link Facts}, and decides when to read more than a summary.
 * Times are in milliseconds on the observer's monotonic clock. Not thread-safe.
 */
public final class Observation {
  /** A Job counts as moving, and costs no extra request, for this long after an item has ended. */
  private static final long MOVING_MILLIS = 3_000;

  private static final long PROBE_INTERVAL_MILLIS = 8_000;

  /** A pause counts for this long after its report, so that a short one is not missed. */
  private static final long REPORT_MILLIS = 1_500;

  private final FactReader reader;
  private List<Object> progress = List.of();
  private long changedAt;
  private long leased;
  private Probe probe = Probe.NONE;
  private long nextProbeAt;

  /** The state of Redis at the latest probe, unless the Job has moved since. */
  private Optional<ServerState> serverWhileStill = Optional.empty();

  /** True if the Job has a {@code Wait} rule, or an item has been seen to wait without one. */
  private boolean mayWait;

  private Waits waits = Waits.NONE;
  private long reportsReadTo = -1;
  private long pauseCountsUntil = Long.MIN_VALUE;

  public Observation(FactReader reader) {
    this.reader = reader;
  }

  /** Returns the facts that belong to the latest summary. Throws if the ledger does not answer. */
  public Facts next(JobSummary job, long now) {
    List<Object> current =
        List.of(
            job.done(),
            job.failed(),
            job.view().withoutPause(),
            job.unfinished() > 0,
            job.total() >= 0);
    if (!current.equals(progress)) {
      progress = current;
      changedAt = now;
      serverWhileStill = Optional.empty();
    }
    if (changedAt == now || job.leased() != leased) {
      leased = job.leased();
      probe = Probe.NONE;
      nextProbeAt = now + MOVING_MILLIS;
    }
    if (now >= nextProbeAt && !job.ended() && !job.view().suspended()) {
      probe = reader.probe(job, serverWhileStill);
      serverWhileStill = Optional.of(probe.server());
      nextProbeAt = now + PROBE_INTERVAL_MILLIS;
    }
    return reader.facts(job, OptionalLong.of(now - changedAt), readWaits(job, now), probe);
  }

  private Waits readWaits(JobSummary job, long now) {
    mayWait |=
        job.spec().retry().failures().pauses()
            || job.pausedMillis() > 0
            || job.soloWaiters().count() + job.soloWaiters().stuck() > 0;
    if (job.ended() || !mayWait) {
      return Waits.NONE;
    }
    ByteStreams.Slice slice = reader.pauseReports(Math.max(0, reportsReadTo));
    List<PauseReport> reports = PauseReport.parse(slice);
    // The first read also gets the reports of pauses that ended long ago.
    if (reportsReadTo >= 0 && reports.stream().anyMatch(report -> !report.solo())) {
      pauseCountsUntil = now + REPORT_MILLIS;
    }
    reportsReadTo = slice.end();
    waits = FactReader.latest(reports, waits);
    return job.pausedMillis() > 0 || now < pauseCountsUntil ? waits : waits.withoutPause();
  }
}
