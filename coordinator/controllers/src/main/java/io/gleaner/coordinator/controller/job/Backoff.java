package io.gleaner.coordinator.controller.job;

import static java.util.Comparator.naturalOrder;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The delay before new workers start after a worker has failed. It is 10 s after the first failure
 * and doubles with each further one, up to 10 min. It delays every start, not only the
 * replacement's, and is measured from the end of the worker that failed last.
 *
 * @param failures the number of workers that failed since the last success, including those that
 *     the failure policy ignores
 * @param lastFailure when the last of those workers ended, or null if none has failed
 */
public record Backoff(int failures, @Nullable Instant lastFailure) {
  /** The state without any failure, in which no start is delayed. */
  public static final Backoff NONE = new Backoff(0, null);

  private static final Duration INITIAL_DELAY = Duration.ofSeconds(10);

  private static final Duration MAX_DELAY = Duration.ofMinutes(10);
  private static final Duration MAX_RESTART_DELAY = Duration.ofMinutes(5);

  /**
   * Returns this back-off updated with workers that have just ended. A success resets it, so only
   * failures after the last success count.
   */
  Backoff after(List<ObservedWorker> succeeded, List<ObservedWorker> failed) {
    Backoff before = succeeded.isEmpty() ? this : NONE;
    Instant success =
        succeeded.stream().map(ObservedWorker::end).max(naturalOrder()).orElse(Instant.MIN);
    List<Instant> counted =
        failed.stream().map(ObservedWorker::end).filter(end -> end.isAfter(success)).toList();
    Stream<Instant> all = Stream.concat(Stream.ofNullable(before.lastFailure), counted.stream());
    return new Backoff(before.failures + counted.size(), all.max(naturalOrder()).orElse(null));
  }

  /**
   * Returns how long to wait before a failed program is restarted inside the same worker. As with a
   * kubelet, the first restart is immediate, the second waits 10 s, and the delay then doubles up
   * to 5 min.
   *
   * @param restarts the number of consecutive restarts so far, at least 0
   * @param ran how long the program ran; after a run of 10 min or more, the restart is immediate
   */
  public static Duration beforeRestart(int restarts, Duration ran) {
    boolean ranLongEnough = ran.compareTo(MAX_RESTART_DELAY.multipliedBy(2)) >= 0;
    return restarts == 0 || ranLongEnough ? Duration.ZERO : delay(restarts, MAX_RESTART_DELAY);
  }

  /** Returns the earliest time at which another worker may start, or null if there is no delay. */
  @Nullable Instant nextStartAt() {
    return lastFailure == null ? null : lastFailure.plus(delay(failures, MAX_DELAY));
  }

  /**
   * Returns 10 s for the first failure, doubled for each further failure and capped at {@code
   * maxDelay}.
   */
  private static Duration delay(int failures, Duration maxDelay) {
    Duration delay = INITIAL_DELAY.multipliedBy(1L << Math.min(failures - 1, 10));
    return delay.compareTo(maxDelay) > 0 ? maxDelay : delay;
  }
}
