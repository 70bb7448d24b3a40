package io.gleaner.coordinator.cron;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.job.manifest.GoJson;
import io.gleaner.item.KubernetesWord;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * What is wanted of a CronJob, with the names of Kubernetes' CronJobSpec. The template of its Jobs
 * is not here: the reconciler never looks into it.
 *
 * @param schedule five fields or a macro, as {@link ScheduleParser#parse} takes them
 * @param timeZone the zone that the schedule is meant in; null for {@link CronJob#localZone}
 * @param startingDeadlineSeconds how many seconds late a Job may still start; null for any
 */
public record CronJobSpec(
    String schedule,
    @Nullable String timeZone,
    @Nullable Long startingDeadlineSeconds,
    ConcurrencyPolicy concurrencyPolicy,
    boolean suspend,
    int successfulJobsHistoryLimit,
    int failedJobsHistoryLimit) {
  /** What to do when a Job is due while an earlier one still runs. */
  public enum ConcurrencyPolicy implements KubernetesWord {
    /** They run side by side. */
    ALLOW,
    /** The new one is not started; if it is still the latest due when the old one ends, it is. */
    FORBID,
    REPLACE
  }

  private record SentCronJobSpec(
      @Nullable String schedule,
      @Nullable String timeZone,
      @Nullable Long startingDeadlineSeconds,
      @Nullable String concurrencyPolicy,
      @Nullable Boolean suspend,
      @Nullable JsonNode jobTemplate,
      @Nullable Integer successfulJobsHistoryLimit,
      @Nullable Integer failedJobsHistoryLimit) {}

  /**
   * Reads the {@code spec} of a batch/v1 CronJob, with Kubernetes' defaults; throws as {@link
   * GoJson#read}. Values are not checked: {@link CronJobValidation} does that.
   */
  public static CronJobSpec read(JsonNode sent) {
    SentCronJobSpec spec = GoJson.read("spec", sent, SentCronJobSpec.class);
    return new CronJobSpec(
        requireNonNullElse(spec.schedule, ""),
        spec.timeZone,
        spec.startingDeadlineSeconds,
        // An unknown one is refused before; to Kubernetes' controller it is as good as Allow.
        KubernetesWord.of(ConcurrencyPolicy.values(), String.valueOf(spec.concurrencyPolicy))
            .orElse(ConcurrencyPolicy.ALLOW),
        requireNonNullElse(spec.suspend, false),
        requireNonNullElse(spec.successfulJobsHistoryLimit, 3),
        requireNonNullElse(spec.failedJobsHistoryLimit, 1));
  }

  /**
   * When its Jobs are due, by the clock of a zone if it names none.
   *
   * @throws IllegalArgumentException in the API server's words, if the schedule cannot be read
   */
  public Schedule due(ZoneId localZone) {
    if (timeZone == null) {
      return ScheduleParser.parse(schedule, localZone);
    }
    // Kubernetes puts it before the schedule, whose blanks at the start then count for nothing.
    String text = namesZone() ? schedule : ScheduleParser.trim(schedule);
    return ScheduleParser.parse(text, ScheduleParser.zone(timeZone, localZone).orElse(localZone));
  }

  /** Whether there is a time zone in the schedule itself. */
  boolean namesZone() {
    return schedule.contains("TZ");
  }
}
