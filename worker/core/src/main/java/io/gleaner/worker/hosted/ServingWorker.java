package io.gleaner.worker.hosted;

import io.gleaner.failure.ExitCode;
import java.util.concurrent.CompletableFuture;

/** A worker that runs in the caller's JVM until it ends or is closed. */
public interface ServingWorker extends AutoCloseable {
  /** Returns the worker's exit code, or its error, once it has closed everything. */
  CompletableFuture<ExitCode> ended();

  /**
   * Stops the worker as SIGTERM does, and waits for it. Throws if a thread of the handler is still
   * running after the drain and the grace period.
   */
  @Override
  void close();
}
