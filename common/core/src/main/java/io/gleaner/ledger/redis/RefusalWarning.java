package io.gleaner.ledger.redis;

import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns in a worker's log while Redis refuses its claims and outcomes for lack of memory. The
 * worker repeats them in silence, and its smaller requests may still succeed. Thread-safe.
 */
final class RefusalWarning {
  /** This logger is silenced in the workers of a run, which reports the ledger's problems once. */
  private static final Logger LOG = LoggerFactory.getLogger(Ledger.class);

  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private long nextAt = System.nanoTime();

  /** Notes how a request has ended; {@code error} is null if Redis has answered it. */
  void note(LedgerRequest request, @Nullable Throwable error) {
    if (request instanceof LedgerRequest.Exchange && RedisErrors.isOutOfMemory(error) && isDue()) {
      LOG.warn(
          "Redis is out of memory, and refuses this worker's claims and outcomes. The worker keeps trying. Raise maxmemory, or remove other data from Redis.");
    }
  }

  private synchronized boolean isDue() {
    long now = System.nanoTime();
    boolean due = now - nextAt >= 0;
    if (due) {
      nextAt = now + INTERVAL_NANOS;
    }
    return due;
  }
}
