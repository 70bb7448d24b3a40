package io.gleaner.coordinator.launch;

/** How the end of a worker is to be counted by its {@link WorkerPool}. */
public sealed interface WorkerEnd {
  /** The worker exited, and its exit code decides whether it has failed. */
  record Exited(int exitCode) implements WorkerEnd {}

  /**
   * One of the worker's items may have killed it. The worker is replaced at once, and counts
   * neither towards the back-off limit nor towards the back-off delay.
   */
  record Excused() implements WorkerEnd {}

  /** The worker can no longer be seen. It counts as a failed worker, but may still be running. */
  record ContactLost() implements WorkerEnd {}
}
