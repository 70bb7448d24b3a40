package io.gleaner.coordinator.concurrent;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tries again what failed for now, ever more slowly, until it works or the work is to stop. Tells
 * the person once that it does, unless the next try mends it, or a full disk is the reason, which
 * is told already. Loops that wait for the same server tell once between them.
 */
public record RetryLoop(StopToken stopToken, Consumer<String> notices) {
  private static final Duration FIRST_DELAY = Duration.ofMillis(100);
  private static final Duration UNTOLD = Duration.ofMillis(200);
  private static final long LONGEST_DELAY_MILLIS = 2_000;

  /** Calls until there is an answer, another error, or a {@link StoppedException}. */
  public <T> T insist(Supplier<T> call) {
    Duration delay = FIRST_DELAY;
    boolean explained = false;
    Outage outage = null;
    try {
      while (true) {
        try {
          T answer = call.get();
          if (outage != null) {
            outage.end(notices);
          }
          return answer;
        } catch (GleanerException e) {
          if (e.kind() != ErrorKind.TRANSIENT) {
            throw e;
          }
          // What was asked to stop need not tell anybody.
          stopToken.goOnOrThrow(Duration.ZERO);
          explained |= DiskSpace.isAwaited();
          if (outage == null && !explained && delay.compareTo(UNTOLD) > 0) {
            outage = Outage.join(e, notices);
          }
        }
        stopToken.goOnOrThrow(delay);
        delay = Duration.ofMillis(Math.min(2 * delay.toMillis(), LONGEST_DELAY_MILLIS));
      }
    } finally {
      if (outage != null) {
        outage.leave();
      }
    }
  }

  /** The same for what has no answer. */
  public void insistOn(Runnable call) {
    var unused =
        insist(
            () -> {
              call.run();
              return true;
            });
  }

  public static String sentence(GleanerException e) {
    String text = String.valueOf(e.getMessage());
    String whole = text.isEmpty() || text.endsWith(".") ? text : text + ".";
    return whole.isEmpty() ? whole : Character.toUpperCase(whole.charAt(0)) + whole.substring(1);
  }
}
