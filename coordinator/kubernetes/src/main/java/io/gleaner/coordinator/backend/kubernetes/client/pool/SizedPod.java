package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSize;
import java.time.Duration;
import java.time.Instant;

/**
 * The state of a Kubernetes Job of one pod, whose size was chosen for the waiting items.
 *
 * @param since when it reached its stage
 * @param startedAt when it was last seen pending, or else first seen
 */
record SizedPod(String job, PodSize size, Stage stage, Instant since, Instant startedAt) {
  /** How long a pod may wait for a node or a quota before the run plans without it. */
  static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The earlier its stage, the less is lost by retiring a pod. */
  enum Stage {
    /** The cluster has not created the pod, or has no node for it. */
    BLOCKED,
    STARTING,
    IDLE,
    BUSY,
    /** The worker finishes its items and then exits. */
    LEAVING
  }

  /** Returns the state after the pod has been seen in a stage. */
  SizedPod seenIn(Stage current, Instant now) {
    return new SizedPod(
        job, size, current, current == stage ? since : now, isPending() ? now : startedAt);
  }

  /** Returns true if the pod has no worker yet, so that deleting it stops no item. */
  boolean isPending() {
    return stage == Stage.BLOCKED || stage == Stage.STARTING;
  }

  boolean isOverdue(Instant now) {
    return stage == Stage.BLOCKED && !now.isBefore(since.plus(PATIENCE));
  }
}
