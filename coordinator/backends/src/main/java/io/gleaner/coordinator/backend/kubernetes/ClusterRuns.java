package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.notation.JobName;

/**
 * What a run that stays attached needs of a cluster: workers in any image, and a server of its own.
 * Failures are reported as by {@link Cluster}.
 */
public interface ClusterRuns {
  /**
   * Checks, without changing anything, that the cluster would accept the objects for a Job that is
   * not open yet.
   */
  void check(ClusterJob job, RunSettings settings);

  /**
   * Returns a pool of workers that the cluster runs while this process watches. Problems that keep
   * them from working are reported to the listener.
   */
  WorkerPool pool(ClusterJob job, RunSettings settings, PoolListener listener);

  /** Returns the Job's private server, which need not exist yet. */
  ClusterServer server(JobName job, ClusterServer.Login login);
}
