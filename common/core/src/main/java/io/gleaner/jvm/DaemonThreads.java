package io.gleaner.jvm;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates named daemon threads, which do not keep the process alive. */
public final class DaemonThreads {
  /** Applies to the threads that the current thread starts, and to theirs in turn. */
  private static final ThreadLocal<Scope> SCOPE =
      ThreadLocal.withInitial(() -> new Scope(null, null));

  private record Scope(@Nullable Consumer<Throwable> supervisor, @Nullable SpareThreads spare) {
    void supervise(Thread thread) {
      Consumer<Throwable> told = supervisor;
      thread.setUncaughtExceptionHandler(told == null ? null : (_, error) -> told.accept(error));
    }

    <T> T call(Supplier<T> work) {
      Scope outer = SCOPE.get();
      SCOPE.set(this);
      try {
        return work.get();
      } finally {
        SCOPE.set(outer);
      }
    }

    Thread newThread(String name, Runnable task) {
      Thread thread =
          new Thread(
              () -> {
                SCOPE.set(this);
                task.run();
              },
              name);
      thread.setDaemon(true);
      supervise(thread);
      return thread;
    }

    void run(String name, @Nullable ClassLoader loader, Runnable task) {
      Runnable inScope =
          () -> {
            supervise(Thread.currentThread());
            SCOPE.set(this);
            task.run();
            SCOPE.remove();
            Thread.currentThread().setUncaughtExceptionHandler(null);
          };
      if (spare == null || !spare.run(name, loader, inScope)) {
        Thread thread = newThread(name, task);
        thread.setContextClassLoader(loader);
        thread.start();
      }
    }
  }

  private DaemonThreads() {}

  /**
   * Runs some work, and has a supervisor told whenever a thread that it starts, directly or not,
   * dies of an error. A library needs this, because it must not install a handler for the whole
   * JVM.
   */
  public static <T> T supervised(Consumer<Throwable> supervisor, Supplier<T> work) {
    return new Scope(supervisor, SCOPE.get().spare).call(work);
  }

  /** Runs some work, in which {@link #run} and {@link #executor} use these threads. */
  public static <T> T reusing(SpareThreads spare, Supplier<T> work) {
    return new Scope(SCOPE.get().supervisor, spare).call(work);
  }

  /** Returns whether the calling thread is {@link #reusing} threads. */
  public static boolean areReused() {
    return SCOPE.get().spare != null;
  }

  /** Starts a daemon thread that runs the task, and returns the thread. */
  public static Thread start(String name, Runnable task) {
    Thread thread = named(name).newThread(task);
    thread.start();
    return thread;
  }

  /** Works like {@link #start}, but may reuse a thread. */
  public static void run(String name, Runnable task) {
    SCOPE.get().run(name, Thread.currentThread().getContextClassLoader(), task);
  }

  /** Returns an executor that does what {@link #run} would do on the calling thread. */
  public static Executor executor(String name, @Nullable ClassLoader loader) {
    Scope scope = SCOPE.get();
    return task -> scope.run(name, loader, task);
  }

  /** Returns a new timer, or the shared one if threads {@linkplain #areReused are reused}. */
  public static ScheduledExecutorService timer(String name) {
    SpareThreads spare = SCOPE.get().spare;
    return spare == null ? newTimer(named(name)) : spare.timer;
  }

  static ScheduledExecutorService newTimer(ThreadFactory threads) {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /** Returns a thread factory whose threads are all daemons with the given name. */
  public static ThreadFactory named(String name) {
    Scope scope = SCOPE.get();
    return task -> scope.newThread(name, task);
  }

  /** Returns what puts a thread under the supervisor of the calling thread, if that has one. */
  public static Consumer<Thread> supervision() {
    return SCOPE.get()::supervise;
  }
}
