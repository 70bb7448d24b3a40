package io.gleaner.coordinator.concurrent;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Retries a call after transient errors, with exponential backoff and jitter, until it succeeds or
 * the work is stopped.
 *
 * <p>The user is notified once per outage, even if several loops wait for the same server. There is
 * no notice if a quick retry succeeds, or if the cause is a full disk, which has already been
 * reported.
 */
public record RetryLoop(StopToken stopToken, Notices notices) {
  /** The end of the notice of an outage. */
  public static final String RETRYING = " Trying again until it works.";

  /** Makes each call once, and throws a {@link StoppedException} in place of a transient error. */
  public static final RetryLoop NEVER = new RetryLoop(Duration::isZero, Notices.NONE);

  private static final ExponentialBackoff DELAYS =
      new ExponentialBackoff(Duration.ofMillis(200), Duration.ofSeconds(2));
  private static final int MAX_SILENT_FAILURES = 2;

  /**
   * Returns the call's result, retrying after transient errors. Rethrows any other error, and
   * throws {@link StoppedException} if the work is stopped.
   */
  public <T> T insist(Supplier<T> call) {
    boolean explained = false;
    Outage outage = null;
    GleanerException last = null;
    try {
      for (int failures = 1; ; failures++) {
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
          last = e;
          // Check for a stop first, because work that is stopping need not report an outage.
          stopToken.goOnOrThrow(Duration.ZERO);
          explained |= DiskSpace.isAwaited();
          if (outage == null && !explained && failures > MAX_SILENT_FAILURES) {
            outage = Outage.join(e, notices);
          }
        }
        stopToken.goOnOrThrow(DELAYS.after(failures, ThreadLocalRandom.current().nextDouble()));
      }
    } catch (StoppedException e) {
      // Whoever has given up waiting can then say what for.
      if (last != null) {
        e.addSuppressed(last);
      }
      throw e;
    } finally {
      if (outage != null) {
        outage.leave();
      }
    }
  }

  /**
   * Runs a call that has no result, retrying after transient errors until it succeeds or the work
   * is stopped.
   */
  public void insistOn(Runnable call) {
    insist(() -> {
      call.run();
      return true;
    });
  }

  /** Returns the error that made a stopped loop give up. Any other error is returned as it is. */
  public static GleanerException reasonFor(GleanerException error) {
    return error instanceof StoppedException
            && error.getSuppressed().length > 0
            && error.getSuppressed()[0] instanceof GleanerException reason
        ? reason
        : error;
  }

  public static String sentence(GleanerException e) {
    String text = String.valueOf(e.getMessage());
    String whole = text.isEmpty() || text.endsWith(".") ? text : text + ".";
    return whole.isEmpty() ? whole : Character.toUpperCase(whole.charAt(0)) + whole.substring(1);
  }
}
