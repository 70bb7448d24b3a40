package io.gleaner.coordinator.concurrent;

import io.gleaner.process.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Threads that do not keep the program from ending. */
public final class Background {
  private Background() {}

  /** Begins a task; {@code failed} hears on its thread what it ends with, but for a stop. */
  public static Thread run(String name, Runnable task, Consumer<RuntimeException> failed) {
    // An input that waits for its next item cannot be interrupted: the program ends without it.
    return DaemonThreads.start(
        name,
        () -> {
          try {
            task.run();
          } catch (StoppedException e) {
            // As asked.
          } catch (RuntimeException e) {
            failed.accept(e);
          }
        });
  }

  /** Does something again and again with a pause before each time, until it is to stop. */
  public static void repeat(String name, Duration pause, StopSignal until, Runnable task) {
    DaemonThreads.start(
        name,
        () -> {
          while (until.pause(pause)) {
            task.run();
          }
        });
  }

  /** Begins a task whose end {@link #result} waits for. */
  public static <T extends @Nullable Object> Future<T> begin(String name, Callable<T> task) {
    FutureTask<T> future = new FutureTask<>(task);
    DaemonThreads.start(name, future);
    return future;
  }

  /** What a task has come to; throws what it failed with, or a {@link StoppedException}. */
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

  /** Waits for a thread, for ever with zero; an interrupt is a {@link StoppedException}. */
  public static void join(@Nullable Thread thread, Duration longest) {
    try {
      if (thread != null) {
        thread.join(longest.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoppedException();
    }
  }
}
