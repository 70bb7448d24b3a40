package io.gleaner.jvm;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Daemon threads that are kept for a while after their tasks, so that short Jobs need none of their
 * own. {@link DaemonThreads#reusing} puts them to use. This class is thread-safe.
 */
public final class SpareThreads implements AutoCloseable {
  private static final String IDLE_NAME = "gleaner-spare";
  private static final long KEEP_SECONDS = 30;

  final ScheduledExecutorService timer = DaemonThreads.newTimer(named("gleaner-timer"));

  private final ExecutorService pool =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          KEEP_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          named(IDLE_NAME));

  /**
   * A request may start a thread that later runs handlers, which must not see its tenant or user.
   */
  private static ThreadFactory named(String name) {
    return Thread.ofPlatform().name(name).daemon().inheritInheritableThreadLocals(false).factory();
  }

  /** Runs a task as a new thread with this name and class loader would. Returns false if closed. */
  boolean run(String name, @Nullable ClassLoader loader, Runnable task) {
    try {
      pool.execute(() -> {
        Thread thread = Thread.currentThread();
        thread.setName(name);
        thread.setContextClassLoader(loader);
        task.run();
        thread.setContextClassLoader(null);
        thread.setName(IDLE_NAME);
      });
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Ends the idle threads, and each other one after its task. */
  @Override
  public void close() {
    pool.shutdown();
    timer.shutdownNow();
  }
}
