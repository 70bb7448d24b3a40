package io.gleaner.coordinator.standstill;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a standstill is worth a notice: once it has lasted for a while, and then ever more
 * rarely. Times are in milliseconds on a monotonic clock. Thread-safe.
 */
final class Announcements {
  private static final long FIRST_INTERVAL_MILLIS = 60_000;
  private static final long LONGEST_INTERVAL_MILLIS = 3_600_000;

  private final Map<Cause, Told> told = new EnumMap<>(Cause.class);
  private @Nullable Cause cause;
  private long since;

  /**
   * Returns the notice that is due, given the current standstill.
   *
   * @param unchangedMillis for how long no item has ended
   */
  synchronized Optional<String> next(
      Optional<StandstillReport> standstill, long unchangedMillis, long now) {
    Cause found = standstill.map(StandstillReport::cause).orElse(null);
    if (found != cause) {
      cause = found;
      since = now;
    }
    if (found == null) {
      return Optional.empty();
    }
    // Items that were already running still end during a pause.
    long lasted = found == Cause.PAUSED ? now - since : Math.min(now - since, unchangedMillis);
    return lasted < patienceMillis(found)
        ? Optional.empty()
        : unlessRepeated(standstill.orElseThrow(), now);
  }

  /** Returns the notice of a standstill, unless its cause was announced too recently. */
  synchronized Optional<String> unlessRepeated(StandstillReport standstill, long now) {
    Told last = told.get(standstill.cause());
    if (last != null && now < last.at + last.interval) {
      return Optional.empty();
    }
    long interval = last == null ? FIRST_INTERVAL_MILLIS : 2 * last.interval;
    told.put(standstill.cause(), new Told(now, Math.min(interval, LONGEST_INTERVAL_MILLIS)));
    return Optional.of(standstill.message());
  }

  /** Returns how long a cause must have held, because it may well pass by itself. */
  private static long patienceMillis(Cause cause) {
    return switch (cause) {
      // The report with the item's error follows the pause at once.
      case PAUSED -> 400;
      case UNKNOWN -> 0;
      case NO_WORKER -> 12_000;
      // The request that has failed first reports the outage, so this is only a reminder.
      case LEDGER_UNREACHABLE -> FIRST_INTERVAL_MILLIS;
      default -> 8_000;
    };
  }

  /** When a cause was last announced, and the least time until it is announced again. */
  private record Told(long at, long interval) {}
}
