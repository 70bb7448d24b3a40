package io.gleaner.coordinator.controller.cronjob;

import java.time.Instant;
import java.util.Optional;

/**
 * The times at which a CronJob's Jobs are due. Syntax and meaning follow {@code ParseStandard} of
 * the Go library robfig/cron v3, which Kubernetes uses.
 */
public interface Schedule {
  /**
   * Returns the first scheduled time after the given one, in whole seconds, or empty if there is
   * none within five years.
   */
  Optional<Instant> next(Instant after);
}
