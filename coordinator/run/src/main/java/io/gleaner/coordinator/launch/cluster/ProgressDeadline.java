package io.gleaner.coordinator.launch.cluster;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Distinguishes a lasting stall from a temporary one. Not thread-safe. */
public final class ProgressDeadline {
  /**
   * How long a cluster may fail to start workers before Gleaner gives up. It allows for a short
   * outage of an image registry.
   */
  public static final Duration STALLED = Duration.ofMinutes(10);

  private final Duration limit;
  private @Nullable Instant since;

  public ProgressDeadline(Duration limit) {
    this.limit = limit;
  }

  /**
   * Records whether the work is stalled now. Returns true if it was stalled at every call for at
   * least the time limit.
   */
  public boolean exceeded(boolean stalled, Instant now) {
    since = !stalled ? null : since == null ? now : since;
    return since != null && !now.isBefore(since.plus(limit));
  }
}
