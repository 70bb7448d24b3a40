package io.gleaner.coordinator.backend;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.sources.SlurmVariables;
import io.gleaner.coordinator.job.sources.Surroundings;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.ReconciledPool;
import io.gleaner.coordinator.launch.WorkerLauncher;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.notation.JobName;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.settings.Naming;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A place where workers run, such as this machine or a Kubernetes cluster.
 *
 * <p>A backend only gets workers running, reports what became of each, and stops them. It knows
 * nothing about items. A backend whose platform replaces failed workers implements {@link
 * WorkerPool} itself. Any other implements {@link WorkerLauncher} and returns a {@link
 * ReconciledPool}. {@code WorkerBackendContract} tests what all backends must do.
 */
@FunctionalInterface
public interface WorkerBackend extends AutoCloseable {
  /**
   * Connects, and refuses a Job that could not run here. It is called before anything is stored.
   *
   * @param stop ends the wait for a platform that does not answer
   */
  default void prepare(JobName job, StopToken stop) {}

  /**
   * Returns the pool of a Job's workers. No worker starts before the pool's first {@link
   * WorkerPool#tick}.
   *
   * @param listener is told what the workers print and what becomes of each
   */
  WorkerPool start(OpenJob job, PoolListener listener);

  /**
   * Returns whether the pool will take over these workers of an earlier run. The run stops all
   * others before it calls {@link #start}.
   */
  default boolean adopts(OpenJob job, Leftover workers) {
    return false;
  }

  /**
   * Returns what the items need, if this backend's workers know more about that than the Job's
   * description says.
   */
  default Optional<ItemNeeds> needs() {
    return Optional.empty();
  }

  /** Returns true if the closed pool has left its workers for a run that follows by itself. */
  default boolean handsWorkersOn() {
    return false;
  }

  /** Returns the folder on this machine in which commands run, or nothing if they run elsewhere. */
  default Optional<Path> workingFolder() {
    return Optional.empty();
  }

  /** Returns what this place adds to the things that results are made from. */
  default Surroundings surroundings() {
    return Surroundings.LOCAL;
  }

  /**
   * Returns the ways in which a prepared backend would not give a job script what it gets from
   * {@code sbatch}, each with its remedy.
   */
  default List<String> adviceOn(SlurmVariables script, Naming naming) {
    return script.advice(
        surroundings().areLikeOurs() ? SlurmVariables.Place.HERE : SlurmVariables.Place.ELSEWHERE,
        naming);
  }

  /** Returns how long the backend needs to stop a worker, beyond the time that its items get. */
  default Duration stopOverhead() {
    return Duration.ofSeconds(3);
  }

  /** Closes the backend's connections. Its pools must have been closed first. */
  @Override
  default void close() {}
}
