package io.gleaner.coordinator.launch.process;

import io.gleaner.coordinator.launch.WorkerOrder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/** A worker that runs on this machine, as a separate process or inside this one. */
public interface StartedWorker {
  /** Returns the stream of the worker's messages, which for a process is its standard error. */
  InputStream output();

  /** Waits for the worker to exit, and returns its exit code. */
  int waitFor() throws InterruptedException;

  /** Asks the worker to stop gracefully. */
  void stop();

  void kill();

  @FunctionalInterface
  interface Starter {
    /**
     * Starts a worker. Whatever it prints outside {@link StartedWorker#output} is appended to
     * {@code log}.
     */
    StartedWorker start(String id, WorkerOrder order, Path log) throws IOException;
  }
}
