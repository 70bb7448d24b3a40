package io.gleaner.jvm;

import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates named daemon threads, which do not keep the process alive. */
public final class DaemonThreads {
  /** Receives the errors of the threads that the current thread starts, and of theirs in turn. */
  private static final ThreadLocal<Consumer<Throwable>> SUPERVISOR = new ThreadLocal<>();

  private DaemonThreads() {}

  /**
   * Runs some work, and has a supervisor told whenever a thread that it starts, directly or not,
   * dies of an error. A library needs this, because it must not install a handler for the whole
   * JVM.
   */
  public static <T> T supervised(Consumer<Throwable> supervisor, Supplier<T> work) {
    Consumer<Throwable> outer = SUPERVISOR.get();
    SUPERVISOR.set(supervisor);
    try {
      return work.get();
    } finally {
      SUPERVISOR.set(outer);
    }
  }

  /** Starts a daemon thread that runs the task, and returns the thread. */
  public static Thread start(String name, Runnable task) {
    Thread thread = named(name).newThread(task);
    thread.start();
    return thread;
  }

  /** Returns a thread factory whose threads are all daemons with the given name. */
  public static ThreadFactory named(String name) {
    Consumer<Throwable> supervisor = SUPERVISOR.get();
    Consumer<Thread> supervision = supervision();
    return task -> {
      Thread thread =
          new Thread(
              () -> {
                SUPERVISOR.set(supervisor);
                task.run();
              },
              name);
      thread.setDaemon(true);
      supervision.accept(thread);
      return thread;
    };
  }

  /** Returns what puts a thread under the supervisor of the calling thread, if that has one. */
  public static Consumer<Thread> supervision() {
    Consumer<Throwable> supervisor = SUPERVISOR.get();
    return thread -> {
      if (supervisor != null) {
        thread.setUncaughtExceptionHandler((dead, error) -> supervisor.accept(error));
      }
    };
  }
}
