package io.gleaner.worker.runtime;

import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.worker.handler.Turns;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Asks the ledger again for permission to start an attempt that could not start when it was
 * granted. Otherwise all items that have waited for a large one would start together. It runs on
 * the attempt's thread, while the worker renews the lease.
 */
final class LedgerTurns implements Turns {
  /** How often a waiting attempt checks whether to stop, and retries after an outage. */
  private static final long POLL_MILLIS = 100;

  private final Ledger ledger;

  /** A start that is less late than this does not delay the next one in the ledger either. */
  private final Duration tolerance;

  LedgerTurns(Ledger ledger, LedgerSpec spec) {
    this.ledger = ledger;
    this.tolerance = Duration.ofMillis(Math.max(1, spec.stepMicros() / 2_000));
  }

  @Override
  public boolean await(Duration delay, BooleanSupplier stopped) {
    if (delay.compareTo(tolerance) < 0) {
      return true;
    }
    try {
      while (!stopped.getAsBoolean()) {
        long waitMillis = ask(stopped);
        if (waitMillis == 0) {
          return true;
        }
        pause(waitMillis, stopped);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /**
   * Returns 0 if the attempt may start, and otherwise how long to wait. The worker itself handles
   * any error.
   */
  private long ask(BooleanSupplier stopped) throws InterruptedException {
    CompletableFuture<LedgerReply> reply =
        ledger.send(new LedgerRequest.TakeTurn()).toCompletableFuture();
    while (!stopped.getAsBoolean()) {
      try {
        return reply.get(POLL_MILLIS, TimeUnit.MILLISECONDS) instanceof LedgerReply.Turn turn
            ? turn.waitMillis()
            : POLL_MILLIS;
      } catch (TimeoutException e) {
        // A slow reply still counts.
      } catch (ExecutionException e) {
        break;
      }
    }
    return POLL_MILLIS;
  }

  private static void pause(long millis, BooleanSupplier stopped) throws InterruptedException {
    for (long left = millis; left > 0 && !stopped.getAsBoolean(); left -= POLL_MILLIS) {
      Thread.sleep(Math.min(left, POLL_MILLIS));
    }
  }
}
