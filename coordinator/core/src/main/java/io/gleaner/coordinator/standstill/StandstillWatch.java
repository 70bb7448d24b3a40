package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps diagnosing a Job for a command that shows or awaits it, and announces standstills. It has a
 * thread of its own, because the command may be blocked by the very server that is at fault, and
 * must not be blocked by a broker that it does not need. Thread-safe.
 */
public final class StandstillWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StandstillWatch.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** The watch reads a summary itself only if the command has supplied none for this long. */
  private static final long MAX_SUMMARY_AGE_MILLIS = 3_000;

  private final FactReader reader;
  private final Notices notices;
  private final Observation observation = new Observation();
  private final Announcements announcements = new Announcements();
  private final AtomicBoolean started = new AtomicBoolean();
  private final StopSignal closed = new StopSignal();
  private final AtomicReference<@Nullable JobSnapshot> supplied = new AtomicReference<>();
  private volatile Set<Cause> explained = Set.of();
  private volatile Optional<StandstillReport> current = Optional.empty();

  /** When the last summary came. Like {@link #isOver}, only the watch's thread uses it. */
  private long summaryAt = nowMillis();

  private boolean isOver;

  /** Creates a watch that has not started. */
  public StandstillWatch(FactReader reader, Notices notices) {
    this.reader = reader;
    this.notices = notices;
  }

  /** Starts watching, unless this watch has already started. */
  public StandstillWatch start() {
    if (started.compareAndSet(false, true)) {
      Background.run("standstill", this::watch, e -> LOG.warn("The diagnosis has failed.", e));
    }
    return this;
  }

  /** Supplies a summary that the command has read anyway. */
  public void observe(JobSnapshot job) {
    supplied.set(job);
  }

  /** Sets the causes that get no notice, because this command expects or explains them itself. */
  public void keepQuietAbout(Set<Cause> causes) {
    explained = causes;
  }

  /** Announces a cause that this summary shows, for a command that may end before the next look. */
  public void announceNow(JobSnapshot job) {
    try {
      reader
          .lookAt(job, Facts.Probe.NONE)
          .flatMap(found -> announcements.unlessRepeated(found, nowMillis()))
          .ifPresent(notices::say);
    } catch (GleanerException e) {
      LOG.debug("The reports of pauses cannot be read.", e);
    }
  }

  /** Returns the latest diagnosis, whether or not it has been announced. It does not block. */
  public Optional<StandstillReport> current() {
    return current;
  }

  /** Diagnoses the Job anew, without what this watch has seen. */
  public Optional<StandstillReport> diagnose(JobSnapshot job) {
    return reader.diagnose(job);
  }

  private void watch() {
    while (closed.pause(INTERVAL)) {
      try {
        nextSummary().ifPresent(this::look);
      } catch (GleanerException e) {
        show(Optional.of(FactReader.unreachable(e)), Long.MAX_VALUE);
      }
    }
  }

  private Optional<JobSnapshot> nextSummary() {
    JobSnapshot job = supplied.getAndSet(null);
    if (job == null && (isOver || nowMillis() - summaryAt < MAX_SUMMARY_AGE_MILLIS)) {
      return Optional.empty();
    }
    summaryAt = nowMillis();
    return job == null ? reader.summary() : Optional.of(job);
  }

  private void look(JobSnapshot job) {
    isOver = job.view().isOver();
    Facts facts = observation.next(reader, job, nowMillis());
    show(Diagnosis.of(facts, reader.frontEnd()), facts.unchangedMillis().orElseThrow());
  }

  private void show(Optional<StandstillReport> found, long unchangedMillis) {
    current = found;
    announcements
        .next(found.filter(it -> !explained.contains(it.cause())), unchangedMillis, nowMillis())
        .filter(message -> !closed.requested())
        .ifPresent(notices::say);
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Stops watching, without waiting for a request that is under way. */
  @Override
  public void close() {
    closed.request();
  }
}
