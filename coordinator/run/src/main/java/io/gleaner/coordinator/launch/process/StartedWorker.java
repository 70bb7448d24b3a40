package io.gleaner.coordinator.launch.process;

import io.gleaner.coordinator.launch.WorkerOrder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/** A worker that runs on this machine, in whatever way. */
public interface StartedWorker {
  /** What it says, to its end. */
  InputStream output();

  /** Waits for its end, and returns its exit code. */
  int waitFor() throws InterruptedException;

  /** Asks it to stop gracefully. */
  void stop();

  void kill();

  @FunctionalInterface
  interface Starter {
    /** Starts one; {@code log} is for what it prints beside its output. */
    StartedWorker start(String id, WorkerOrder order, Path log) throws IOException;
  }
}
