package io.gleaner.coordinator.launch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;

/** A running worker: a separate process, a thread of this one, or a process on an SSH host. */
public interface StartedWorker {
  /** Returns the stream of the worker's messages, which for a process is its standard error. */
  InputStream output();

  /** Waits for the worker to exit, and returns its exit code. */
  int waitFor() throws InterruptedException;

  /**
   * Returns why contact was lost, if that ended {@link #waitFor}. The worker may then be running.
   */
  default Optional<String> lostContact() {
    return Optional.empty();
  }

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
