package io.gleaner.coordinator.concurrent;

import io.gleaner.jvm.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs tasks on daemon threads, which do not prevent the program from exiting. */
public final class Background {
  private Background() {}

  /**
   * Starts a task. If it throws anything but a {@link StoppedException}, {@code failed} is called
   * with the exception on the task's thread.
   */
  public static Thread run(String name, Runnable task, Consumer<RuntimeException> failed) {
    // A read that is blocked on the input cannot be interrupted, so the program must be able to
    // exit without this thread.
    return DaemonThreads.start(
        name,
        () -> {
          try {
            task.run();
          } catch (StoppedException e) {
            // The task was asked to stop, which is not a failure.
          } catch (RuntimeException e) {
            failed.accept(e);
          }
        });
  }

  /**
   * Runs a task repeatedly on another thread, with a pause before each run, until {@code until} is
   * requested.
   */
  public static void repeat(String name, Duration pause, StopSignal until, Runnable task) {
    Runnable loop =
        () -> {
          while (until.pause(pause)) {
            task.run();
          }
        };
    if (!DaemonThreads.areReused()) {
      DaemonThreads.run(name, loop);
      return;
    }
    // Most small Jobs are over before the first pause, and so need no thread for this.
    Executor threads = DaemonThreads.executor(name, Thread.currentThread().getContextClassLoader());
    Runnable begin =
        () -> {
          if (!until.requested()) {
            threads.execute(() -> {
              task.run();
              loop.run();
            });
          }
        };
    var _ = DaemonThreads.timer(name).schedule(begin, pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Starts a task on another thread. Use {@link #result} to wait for it. */
  public static <T extends @Nullable Object> Future<T> begin(String name, Callable<T> task) {
    FutureTask<T> future = new FutureTask<>(task);
    DaemonThreads.run(name, future);
    return future;
  }

  /**
   * Waits for a task and returns its result. Rethrows the task's exception, or throws {@link
   * StoppedException} if the calling thread is interrupted.
   */
  public static <T extends @Nullable Object> T result(Future<T> task) {
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoppedException();
    }
  }

  /**
   * Waits for a thread to end; a timeout of zero means no limit. Throws {@link StoppedException} if
   * the calling thread is interrupted.
   */
  public static void join(@Nullable Thread thread, Duration timeout) {
    try {
      if (thread != null) {
        thread.join(timeout.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoppedException();
    }
  }
}
