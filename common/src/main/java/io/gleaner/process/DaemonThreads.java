package io.gleaner.process;

import java.util.concurrent.ThreadFactory;

/** Threads that carry a name and do not keep the process alive. */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** Starts one. */
  public static Thread start(String name, Runnable task) {
    Thread thread = named(name).newThread(task);
    thread.start();
    return thread;
  }

  /** Makes them for an executor, all with this name. */
  public static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }
}
