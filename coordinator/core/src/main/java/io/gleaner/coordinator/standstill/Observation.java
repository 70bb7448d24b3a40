package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.standstill.Facts.Probe;
import io.gleaner.coordinator.standstill.Facts.Waits;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.WriteConditions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Turns a series of summaries into {@link Facts}, and decides when to read more than a summary.
 * Times are in milliseconds on one clock of the observer's choice. One thread at a time may use it,
 * but any thread may call {@link #isUnchanged} and {@link #isLookDue}.
 */
public final class Observation {
  /** A Job counts as moving, and costs no extra request, for this long after an item has ended. */
  private static final long MOVING_MILLIS = 3_000;

  private static final long PROBE_INTERVAL_MILLIS = 8_000;

  /** A pause counts for this long after its report, so that a short one is not missed. */
  private static final long REPORT_MILLIS = 1_500;

  /** A standstill is unlikely to pass by itself once the Job has not moved for this long. */
  private static final long LASTING_MILLIS = 10_000;

  private volatile List<Object> progress = List.of();
  private volatile long seenAt;
  private long changedAt;
  private long leased;
  private Probe probe = Probe.NONE;
  private long nextProbeAt;

  /** The state of Redis at the latest probe, unless the Job has moved since. */
  private Optional<WriteConditions> serverWhileStill = Optional.empty();

  /** True if the Job has a {@code Wait} rule, or an item has been seen to wait without one. */
  private boolean mayWait;

  private Waits waits = Waits.NONE;
  private long reportsReadTo = -1;
  private long pauseCountsUntil = Long.MIN_VALUE;

  private static List<Object> progressOf(JobSnapshot job) {
    return List.of(
        job.generation(),
        job.done(),
        job.failed(),
        job.view().withoutPause(),
        job.unfinished() > 0,
        job.total() >= 0);
  }

  /** Returns whether the Job has not moved since the latest summary that was noted. */
  public boolean isUnchanged(JobSnapshot job) {
    return progress.equals(progressOf(job));
  }

  /** Returns whether an observer that looks only at Jobs which do not move should look again. */
  public boolean isLookDue(long now) {
    return now - seenAt >= MOVING_MILLIS;
  }

  /** Notes a summary, without reading anything. */
  public void note(JobSnapshot job, long now) {
    seenAt = now;
    if (!isUnchanged(job)) {
      progress = progressOf(job);
      restart(now);
    } else if (job.leased() != leased) {
      postponeProbe(now);
    }
    leased = job.leased();
  }

  /** Counts the Job as having just moved, as after a repair that its summary does not show. */
  public void restart(long now) {
    changedAt = now;
    serverWhileStill = Optional.empty();
    postponeProbe(now);
  }

  private void postponeProbe(long now) {
    probe = Probe.NONE;
    nextProbeAt = now + MOVING_MILLIS;
  }

  /** Returns whether the Job has not moved for so long that a standstill is worth a warning. */
  public boolean hasLasted(long now) {
    return now - changedAt >= LASTING_MILLIS;
  }

  /** Returns why the Job stands still, which may be that its ledger does not answer. */
  public Optional<StandstillReport> diagnose(FactReader reader, JobSnapshot job, long now) {
    try {
      return Diagnosis.of(next(reader, job, now), reader.frontEnd());
    } catch (GleanerException e) {
      return Optional.of(FactReader.unreachable(e));
    }
  }

  /** Notes a summary, and returns the facts that belong to it. Throws if the ledger is silent. */
  public Facts next(FactReader reader, JobSnapshot job, long now) {
    note(job, now);
    if (now >= nextProbeAt && !job.ended() && !job.view().suspended()) {
      probe = reader.probe(job, serverWhileStill);
      serverWhileStill = Optional.of(probe.server());
      nextProbeAt = now + PROBE_INTERVAL_MILLIS;
    }
    return reader.facts(job, OptionalLong.of(now - changedAt), readWaits(reader, job, now), probe);
  }

  private Waits readWaits(FactReader reader, JobSnapshot job, long now) {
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
