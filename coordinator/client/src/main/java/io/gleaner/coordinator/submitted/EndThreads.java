package io.gleaner.coordinator.submitted;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The threads that act on the ends of Jobs, of which a limited number may be in a callback. One
 * that takes long no longer counts, so a callback that hangs does not hold up other Jobs.
 */
final class EndThreads {
  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Bounds the threads in case every callback hangs. */
  private static final int MAX_SLOW = 64;

  final ThreadPoolExecutor pool;
  private final Semaphore permits;
  private final Set<Call> counted = ConcurrentHashMap.newKeySet();
  private int slow;

  private record Call(Thread thread, long startedAt) {}

  /** Uses a pool with a fixed size, which must not be below the limit. */
  EndThreads(ThreadPoolExecutor pool, int limit) {
    this.pool = pool;
    this.permits = new Semaphore(limit, /* fair= */ true);
  }

  /** Runs a callback within the limit. Returns nothing instead if the pool has been shut down. */
  <T> Optional<T> withinLimit(Supplier<Optional<T>> callback) {
    try {
      permits.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    Call call = new Call(Thread.currentThread(), System.nanoTime());
    try {
      counted.add(call);
      return pool.isShutdown() ? Optional.empty() : callback.get();
    } finally {
      ended(call);
    }
  }

  private synchronized void ended(Call call) {
    if (counted.remove(call)) {
      permits.release();
    } else {
      slow--;
      pool.setCorePoolSize(pool.getCorePoolSize() - 1);
      pool.setMaximumPoolSize(pool.getCorePoolSize());
    }
  }

  /** Stops counting the slow callbacks. Call it from time to time while ends wait. */
  synchronized void makeRoom() {
    for (Call call : Set.copyOf(counted)) {
      if (slow < MAX_SLOW && System.nanoTime() - call.startedAt >= SLOW_NANOS) {
        counted.remove(call);
        slow++;
        pool.setMaximumPoolSize(pool.getCorePoolSize() + 1);
        pool.setCorePoolSize(pool.getMaximumPoolSize());
        permits.release();
      }
    }
  }
}
