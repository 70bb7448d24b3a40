package io.gleaner.coordinator.submitted;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs a limited number of callbacks at once. One that takes long no longer counts, so a callback
 * that hangs does not hold up the ends of other Jobs.
 */
final class EndThreads implements Executor {
  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Bounds the threads in case every callback hangs. */
  private static final int MAX_SLOW = 64;

  final ThreadPoolExecutor pool;
  private final int limit;
  private final Map<Thread, Long> startedAt = new ConcurrentHashMap<>();

  /** Uses a pool whose fixed size is the limit. */
  EndThreads(ThreadPoolExecutor pool) {
    this.pool = pool;
    this.limit = pool.getCorePoolSize();
  }

  @Override
  public void execute(Runnable callback) {
    pool.execute(() -> {
      startedAt.put(Thread.currentThread(), System.nanoTime());
      try {
        callback.run();
      } finally {
        startedAt.remove(Thread.currentThread());
        makeRoom();
      }
    });
  }

  /** Fits the pool to the number of slow callbacks. Call it from time to time while ends wait. */
  synchronized void makeRoom() {
    long now = System.nanoTime();
    long slow = startedAt.values().stream().filter(at -> now - at >= SLOW_NANOS).count();
    int size = limit + (int) Math.min(slow, MAX_SLOW);
    if (size > pool.getCorePoolSize()) {
      pool.setMaximumPoolSize(size);
      pool.setCorePoolSize(size);
    } else if (size < pool.getCorePoolSize()) {
      pool.setCorePoolSize(size);
      pool.setMaximumPoolSize(size);
    }
  }
}
