package io.gleaner.coordinator.cron;

import io.gleaner.item.KubernetesWord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a reconciliation comes to.
 *
 * @param status the new status, to be kept once the actions are carried out. If one fails, this
 *     status is to be dropped and reconciliation tried again: a start would be lost otherwise.
 * @param actions what to do now, in this order
 * @param events what to tell, once the actions are carried out
 * @param requeueAfter when to reconcile again although nothing happens; empty if there is no need
 */
public record CronJobDecision(
    CronJobStatus status,
    List<CronJobAction> actions,
    List<CronJobEvent> events,
    Optional<Duration> requeueAfter) {
  /** What the caller is to do. */
  public sealed interface CronJobAction {
    String name();

    /**
     * Create a Job from the template with these annotations, controlled by the CronJob, unless the
     * name is taken by the time: that keeps one start from being made twice.
     */
    record Create(String name, Map<String, String> annotations) implements CronJobAction {}

    /** Delete a Job and what it runs. That it is gone already is as good. */
    record Delete(String name) implements CronJobAction {}
  }

  /** Something to tell the person who looks at the CronJob, in Kubernetes' words. */
  public record CronJobEvent(Reason reason, String message) {
    static CronJobEvent of(Reason reason, Object... about) {
      return new CronJobEvent(reason, reason.message.formatted(about));
    }

    /** The reasons of Kubernetes' CronJob controller, and what it says with them. */
    public enum Reason implements KubernetesWord {
      SUCCESSFUL_CREATE(false, "Created job %s"),
      SUCCESSFUL_DELETE(false, "Deleted job %s"),
      SAW_COMPLETED_JOB(false, "Saw completed job: %s, condition: %s"),
      MISSING_JOB(false, "Active job went missing: %s"),
      /** A Job runs that this CronJob controls and has not started. */
      UNEXPECTED_JOB(true, "Saw a job that the controller did not create or forgot: %s"),
      JOB_ALREADY_ACTIVE(
          false,
          "Not starting job because prior execution is running and concurrency policy is Forbid"),
      MISS_SCHEDULE(true, "Missed scheduled time to start a job: %s"),
      TOO_MANY_MISSED_TIMES(
          true,
          "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock"
              + " skew"),
      UNSUPPORTED_SCHEDULE(
          true,
          "CRON_TZ or TZ used in schedule %s is not officially supported, see"
              + " https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more"
              + " details"),
      UNPARSEABLE_SCHEDULE(true, "unparseable schedule: %s : %s"),
      /** The schedule can be read, but names no time that ever comes. */
      INVALID_SCHEDULE(
          true,
          "invalid schedule: %s : time difference between two schedules is less than 1 second"),
      UNKNOWN_TIME_ZONE(true, "invalid timeZone: %s: %s");

      private final boolean warning;
      private final String message;

      Reason(boolean warning, String message) {
        this.warning = warning;
        this.message = message;
      }

      public boolean isWarning() {
        return warning;
      }
    }
  }
}
