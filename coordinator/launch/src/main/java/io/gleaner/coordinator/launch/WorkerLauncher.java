package io.gleaner.coordinator.launch;

/**
 * Starts and stops single workers for a {@link ReconciledPool}. It reports the end of each worker
 * to the {@link PoolListener} that it was created with.
 */
public interface WorkerLauncher extends AutoCloseable {
  /** Starts a worker and returns its id. Throws a transient error if it cannot be started. */
  String launch(WorkerOrder order);

  /** Asks a worker to stop gracefully. Does nothing if the worker has ended. */
  void stop(String workerId);

  /** Kills all workers without waiting for them. May be called from any thread. */
  void killAll();

  /** Stops the remaining workers, and returns within a bounded time. */
  @Override
  void close();
}
