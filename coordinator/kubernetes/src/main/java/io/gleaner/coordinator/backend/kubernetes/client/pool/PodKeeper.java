package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WorkerInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides which pods a run has while its main Kubernetes Job exists. Not thread-safe. */
public interface PodKeeper {
  /** Returns the Kubernetes Job that has the run's name, and owns any others. */
  ClusterJob mainJob();

  /** Takes over from an earlier Gleaner process that was killed. */
  void adopt();

  /** Records what the waiting items need. */
  default void observe(Backlog backlog) {}

  /** Records how many items wait and run, before each call of {@link #reconcile}. */
  default void observe(JobSnapshot job, Instant now) {}

  /**
   * Starts and retires pods for a Job that is neither suspended nor ended.
   *
   * @return false if the main Job has failed without good reason, and must be created again
   */
  boolean reconcile(ClusterJobSnapshot snapshot, List<WorkerInfo> workers, Instant now);

  /** Returns the workers that can be added for items that have run out of memory. */
  default Optional<Backlog.Growth> growth() {
    return Optional.empty();
  }

  /** Changes the limit on the number of pods. */
  void scale(int pods);

  /** Returns true if Kueue stops all pods of this main Job when their number changes. */
  default boolean isRequeuedByScaling(ClusterJobSnapshot snapshot) {
    return false;
  }

  /** Returns how many slots the workers should have. Those that are left out keep theirs. */
  Map<String, Integer> slots();

  /** Records whether an ended pod is excused because an item may have killed it. */
  void judged(String pod, boolean excused);

  /** Makes a pod that was excused count towards the back-off limit after all. */
  void countExcused(String pod);

  /** Returns true if a pod that the main Job has counted as failed may still be excused. */
  default boolean isUndecided(List<PodState> pods) {
    return false;
  }

  /** Returns why the run cannot continue, unless the main Job itself shows that. */
  Optional<String> failure();

  /** Deletes the pods that suspending the main Job would not stop. */
  void withdraw();

  /** Lets the main Job finish, because it stays in the cluster after the run has ended. */
  void finish(ClusterJobSnapshot snapshot);
}
