package io.gleaner.coordinator.cron;

import io.gleaner.item.KubernetesWord;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * A CronJob, without its status.
 *
 * @param name metadata.name; begins the names of its Jobs
 * @param creationTimestamp in whole seconds; nothing before it is ever scheduled
 * @param deleting whether it is being deleted: its status is kept up, nothing is started
 * @param localZone the zone for a schedule without timeZone
 */
public record CronJob(
    String name, Instant creationTimestamp, boolean deleting, ZoneId localZone, CronJobSpec spec) {
  /** Cuts the creation time to whole seconds, as the API server does. */
  public CronJob {
    creationTimestamp = creationTimestamp.truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * A Job as it is seen now, known by its name.
   *
   * @param controlled whether the CronJob is its controller; others only take names away
   * @param startTime null while it has not started
   * @param completionTime null unless it is complete
   */
  public record ObservedJob(
      String name,
      boolean controlled,
      State state,
      @Nullable Instant startTime,
      @Nullable Instant completionTime) {
    /** What has become of a Job, by its conditions. */
    public enum State implements KubernetesWord {
      /** Neither Complete nor Failed is true: it waits, runs, is suspended, or is about to end. */
      UNFINISHED,
      COMPLETE,
      FAILED
    }
  }
}
