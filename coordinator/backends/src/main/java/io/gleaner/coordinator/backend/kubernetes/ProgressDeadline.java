package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.failure.GleanerException;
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

  /** Like {@link #exceeded}, but ends a run whose workers cannot start with an error. */
  public void requireProgress(boolean stalled, Instant now) {
    GleanerException.refuseIf(
        exceeded(stalled, now),
        ("No worker could be started for %s minutes, for the reason above. What is done is kept;"
                + " fix the problem and repeat the command to continue.")
            .formatted(limit.toMinutes()));
  }
}
