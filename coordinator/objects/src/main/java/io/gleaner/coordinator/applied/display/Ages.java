package io.gleaner.coordinator.applied.display;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats durations as kubectl does (see {@code k8s.io/apimachinery/pkg/util/duration}). */
public final class Ages {
  private static final List<Unit> UNITS =
      List.of(
          new Unit("y", 365 * 86_400, 2, 8),
          new Unit("d", 86_400, 2, 8),
          new Unit("h", 3_600, 3, 8),
          new Unit("m", 60, 2, 10),
          new Unit("s", 1, 0, 0));

  private Ages() {}

  /** Formats the time elapsed since {@code then}, or returns {@code <unknown>} if it is null. */
  static String since(@Nullable Instant then, Instant now) {
    return then == null ? "<unknown>" : human(Duration.between(then, now));
  }

  /**
   * Formats a duration like Kubernetes' {@code HumanDuration}. It uses two units, as in {@code
   * 5m30s}, when one would be too imprecise.
   */
  public static String human(Duration span) {
    // Truncate towards zero, as Go does.
    long seconds = span.toMillis() / 1_000;
    if (seconds < 0) {
      return seconds < -1 ? "<invalid>" : "0s";
    }
    int i = 0;
    while (seconds < UNITS.get(i).from() * UNITS.get(i).seconds()) {
      i++;
    }
    Unit unit = UNITS.get(i);
    long count = seconds / unit.seconds();
    if (count >= unit.alone()) {
      return count + unit.name();
    }
    Unit next = UNITS.get(i + 1);
    long rest = seconds % unit.seconds() / next.seconds();
    return count + unit.name() + (rest == 0 ? "" : rest + next.name());
  }

  /**
   * A unit of time for display.
   *
   * @param from the smallest count at which this unit is used
   * @param alone the smallest count at which the next smaller unit is omitted
   */
  private record Unit(String name, long seconds, long from, long alone) {}
}
