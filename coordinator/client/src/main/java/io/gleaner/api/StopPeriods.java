package io.gleaner.api;

import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fits a worker's drain and grace periods into the limit of {@link WorkerBuilder#closeWithin}. */
final class StopPeriods {
  private static final Logger LOG = LoggerFactory.getLogger(Gleaner.class);

  /** The time for returning unfinished items, and for leaving the Jobs. */
  private static final Duration RESERVE = Duration.ofSeconds(2);

  private StopPeriods() {}

  /** Returns settings that fit, and warns if a period that the caller has chosen is shortened. */
  static Settings fit(Settings settings, Duration limit, String pattern) {
    Duration available = Collections.max(List.of(Duration.ZERO, limit.minus(RESERVE)));
    Duration wantedDrain = settings.get(JobSettings.DRAIN);
    Duration wantedGrace = settings.get(JobSettings.GRACE);
    if (wantedDrain.plus(wantedGrace).compareTo(available) <= 0) {
      return settings;
    }
    Duration grace = Collections.min(List.of(wantedGrace, available.dividedBy(2)));
    Duration drain = Collections.min(List.of(wantedDrain, available.minus(grace)));
    if ((settings.has(JobSettings.DRAIN) && !drain.equals(wantedDrain))
        || (settings.has(JobSettings.GRACE) && !grace.equals(wantedGrace))) {
      LOG.warn(
          "The worker for {} must close within {} s, so its drain period is only {} s and its grace period {} s. Raise closeWithin, and under Spring Boot spring.lifecycle.timeout-per-shutdown-phase.",
          pattern,
          limit.toSeconds(),
          drain.toSeconds(),
          grace.toSeconds());
    }
    return settings.with(JobSettings.DRAIN, drain).with(JobSettings.GRACE, grace);
  }
}
