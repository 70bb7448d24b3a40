package io.gleaner.coordinator.controller.cronjob;

import static io.gleaner.coordinator.controller.job.spec.ValidationError.quoted;
import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsLast;

import io.gleaner.coordinator.controller.cronjob.CronJob.ObservedJob;
import io.gleaner.coordinator.controller.cronjob.CronJob.ObservedJob.State;
import io.gleaner.coordinator.controller.cronjob.CronJobDecision.CronJobAction;
import io.gleaner.coordinator.controller.cronjob.CronJobDecision.CronJobEvent;
import io.gleaner.coordinator.controller.cronjob.CronJobDecision.CronJobEvent.Reason;
import io.gleaner.coordinator.controller.cronjob.CronJobSpec.ConcurrencyPolicy;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The CronJob controller, modelled on Kubernetes 1.36. It compares a CronJob's spec with the
 * observed Jobs and returns the actions to take. Reconciling again when nothing has changed
 * produces no actions, though it may repeat events.
 */
public final class CronJobReconciler {
  /**
   * The annotation that records the time for which a Job was scheduled. Kubernetes calls it {@code
   * CronJobScheduledTimestampAnnotation}.
   */
  static final String SCHEDULED_TIMESTAMP = "batch.kubernetes.io/cronjob-scheduled-timestamp";

  /** Formats times like Go's {@code time.RFC1123Z}, which Kubernetes uses in event messages. */
  private static final DateTimeFormatter RFC1123 =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  /** Orders Jobs by start time and then by name. Jobs that never started come last. */
  private static final Comparator<ObservedJob> OLDEST_FIRST =
      comparing(ObservedJob::startTime, nullsLast(naturalOrder())).thenComparing(ObservedJob::name);

  private final CronJob cronJob;
  private final CronJobSpec spec;
  private final List<ObservedJob> observed;
  private final Instant now;

  private final List<String> active;
  private @Nullable Instant lastScheduleTime;
  private @Nullable Instant lastSuccessfulTime;
  private final List<CronJobAction> actions = new ArrayList<>();
  private final List<CronJobEvent> events = new ArrayList<>();

  private CronJobReconciler(
      CronJob cronJob, CronJobStatus status, List<ObservedJob> observed, Instant now) {
    this.cronJob = cronJob;
    this.spec = cronJob.spec();
    this.observed = observed;
    this.now = now;
    this.active = new ArrayList<>(status.active());
    this.lastScheduleTime = status.lastScheduleTime();
    this.lastSuccessfulTime = status.lastSuccessfulTime();
  }

  /**
   * Computes the CronJob's next status, and the actions and events that go with it.
   *
   * @param status the status from the previous reconciliation, or {@link CronJobStatus#NEW} for the
   *     first
   * @param observed every Job that the CronJob owns, and any other Job whose name the CronJob might
   *     use. The list must already reflect all actions returned earlier, or a Job that was just
   *     created is reported as missing.
   */
  public static CronJobDecision reconcile(
      CronJob cronJob, CronJobStatus status, List<ObservedJob> observed, Instant now) {
    return new CronJobReconciler(cronJob, status, observed, now).decide();
  }

  private CronJobDecision decide() {
    List<ObservedJob> own = observed.stream().filter(ObservedJob::controlled).toList();
    trimHistory(own, State.COMPLETE, spec.successfulJobsHistoryLimit());
    trimHistory(own, State.FAILED, spec.failedJobsHistoryLimit());
    // This includes the Jobs just selected for deletion, because their results still affect the
    // status.
    own.forEach(this::updateStatusFrom);
    Set<String> existing = own.stream().map(ObservedJob::name).collect(Collectors.toSet());
    List<String> missing = active.stream().filter(name -> !existing.contains(name)).toList();
    missing.forEach(name -> addEvent(Reason.MISSING_JOB, name));
    active.removeAll(missing);
    Optional<Duration> requeueAfter =
        cronJob.deleting() ? Optional.empty() : schedule().flatMap(this::start);
    CronJobStatus status =
        new CronJobStatus(List.copyOf(active), lastScheduleTime, lastSuccessfulTime);
    return new CronJobDecision(status, List.copyOf(actions), List.copyOf(events), requeueAfter);
  }

  /**
   * Returns the delay until the next reconciliation after spec.schedule or spec.timeZone has
   * changed. As in Kubernetes, that reconciliation is not immediate but happens at the next time of
   * the new schedule, and the caller should keep any timer that is already set. The result is empty
   * if the schedule is invalid or has no next time.
   */
  public static Optional<Duration> afterScheduleChange(
      CronJob cronJob, CronJobStatus status, Instant now) {
    try {
      Schedule schedule = cronJob.spec().due(cronJob.localZone());
      return MissedStarts.untilNext(cronJob, status.lastScheduleTime(), schedule, now);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private void addEvent(Reason reason, Object... arguments) {
    events.add(CronJobEvent.of(reason, arguments));
  }

  private void delete(String name) {
    actions.add(new CronJobAction.Delete(name));
    active.remove(name);
    addEvent(Reason.SUCCESSFUL_DELETE, name);
  }

  /** Deletes the oldest Jobs in the given final state, keeping at most {@code limit} of them. */
  private void trimHistory(List<ObservedJob> jobs, State ended, int limit) {
    List<ObservedJob> kept =
        jobs.stream().filter(job -> job.state() == ended).sorted(OLDEST_FIRST).toList();
    kept.subList(0, Math.max(0, kept.size() - limit)).forEach(job -> delete(job.name()));
  }

  /** Updates the list of active Jobs and lastSuccessfulTime from one observed Job. */
  private void updateStatusFrom(ObservedJob job) {
    if (job.state() != State.UNFINISHED) {
      if (active.remove(job.name())) {
        addEvent(Reason.SAW_COMPLETED_JOB, job.name(), job.state().text());
      }
    } else if (!active.contains(job.name())) {
      // As in Kubernetes, the Job is not added to the active list, so a manually started Job never
      // blocks a scheduled one.
      addEvent(Reason.UNEXPECTED_JOB, job.name());
    }
    Instant completed = job.completionTime();
    if (completed != null
        && (lastSuccessfulTime == null || completed.isAfter(lastSuccessfulTime))) {
      lastSuccessfulTime = completed;
    }
  }

  /**
   * Returns the parsed schedule, or empty if the CronJob is suspended or its schedule or time zone
   * is invalid. The order of the checks determines which event is reported.
   */
  private Optional<Schedule> schedule() {
    String timeZone = spec.timeZone();
    if (timeZone != null && ScheduleParser.zone(timeZone, cronJob.localZone()).isEmpty()) {
      addEvent(Reason.UNKNOWN_TIME_ZONE, quoted(timeZone), ScheduleParser.unknownZone(timeZone));
      return Optional.empty();
    }
    if (spec.suspend()) {
      return Optional.empty();
    }
    if (spec.namesZone()) {
      addEvent(Reason.UNSUPPORTED_SCHEDULE, quoted(spec.schedule()));
    }
    try {
      return Optional.of(spec.due(cronJob.localZone()));
    } catch (IllegalArgumentException e) {
      addEvent(
          Reason.UNPARSEABLE_SCHEDULE, quoted(spec.schedule()), String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /**
   * Starts the Job that is due, if the starting deadline and the concurrency policy allow it.
   * Returns the delay until the next reconciliation, or empty if no timer is needed.
   */
  private Optional<Duration> start(Schedule schedule) {
    MissedStarts missed = MissedStarts.find(cronJob, lastScheduleTime, schedule, now, true);
    if (missed.neverDue()) {
      addEvent(Reason.INVALID_SCHEDULE, spec.schedule());
      return Optional.empty();
    }
    Instant due = missed.mostRecent();
    if (due != null) {
      if (missed.areTooMany()) {
        addEvent(Reason.TOO_MANY_MISSED_TIMES);
      }
      // The name contains the scheduled minute. As in Kubernetes, two times in the same minute
      // (possible with "@every 30s") get the same name.
      String name = cronJob.name() + "-" + due.getEpochSecond() / 60;
      boolean running = active.contains(name) || due.equals(lastScheduleTime);
      if (!isTooLate(due) && !running && applyConcurrencyPolicy() && !start(name, due)) {
        return Optional.empty();
      }
    }
    return MissedStarts.untilNext(cronJob, lastScheduleTime, schedule, now);
  }

  private boolean isTooLate(Instant due) {
    Long deadline = spec.startingDeadlineSeconds();
    boolean late = deadline != null && MissedStarts.after(due, deadline).isBefore(now);
    if (late) {
      addEvent(Reason.MISS_SCHEDULE, RFC1123.format(due));
    }
    return late;
  }

  /**
   * Applies the concurrency policy. Replace deletes the active Jobs, and Forbid makes this method
   * return false while a Job is active.
   */
  private boolean applyConcurrencyPolicy() {
    if (spec.concurrencyPolicy() == ConcurrencyPolicy.REPLACE) {
      List.copyOf(active).forEach(this::delete);
    }
    boolean forbidden = spec.concurrencyPolicy() == ConcurrencyPolicy.FORBID && !active.isEmpty();
    if (forbidden) {
      addEvent(Reason.JOB_ALREADY_ACTIVE);
    }
    return !forbidden;
  }

  /**
   * Creates the Job for a scheduled time and marks it active. Returns false if a Job that this
   * CronJob does not own already has the name; Kubernetes then sets no timer and waits for the next
   * change.
   */
  private boolean start(String name, Instant due) {
    boolean deleted = actions.contains(new CronJobAction.Delete(name));
    Optional<ObservedJob> sameName =
        observed.stream().filter(job -> job.name().equals(name) && !deleted).findFirst();
    if (sameName.isEmpty()) {
      // The annotation gives the time in the CronJob's timeZone, or in UTC (the empty zone name) if
      // there is none.
      String timeZone = spec.timeZone() == null ? "" : spec.timeZone();
      var zone = ScheduleParser.zone(timeZone, cronJob.localZone()).orElse(ZoneOffset.UTC);
      String time = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(due.atZone(zone));
      actions.add(new CronJobAction.Create(name, Map.of(SCHEDULED_TIMESTAMP, time)));
      addEvent(Reason.SUCCESSFUL_CREATE, name);
    } else if (!sameName.get().controlled()) {
      return false;
    }
    // If our own Job of this name already exists but was missing from the status, it is only added
    // to the status.
    active.add(name);
    lastScheduleTime = due;
    return true;
  }
}
