/**
 * Keeps the pods of a run: it creates, replaces, scales and deletes them.
 *
 * <p>Idle pods retire by exiting with 75, so no running item is stopped. Retiring needs an attached
 * {@code gleaner run}. All pods stay in three cases: with {@code --speculate}, where idle workers
 * run backup attempts; under Kueue, which requeues a Job whose parallelism changes; and on a
 * cluster without pod failure policies.
 *
 * <p>Every pod that leaves lengthens the Job controller's back-off, up to ten minutes. That also
 * applies when a run is scaled down, so scaling up soon afterwards can take some minutes. Pods that
 * replace killed or retired ones avoid the back-off, because each has its own Kubernetes Job, named
 * {@code NAME-rXXXXXX}.
 *
 * <p>If items differ in size, each pod serves one group of similar items, and is deleted when that
 * group has no items left. If there are more groups than {@code -p} allows pods, the groups take
 * turns of five minutes. If a pod is not scheduled within a minute, the run tries smaller pods for
 * the other items, and normally leaves one large pod pending for an autoscaler. While no run is
 * attached, items that fit none of the existing pods must wait.
 */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.pool;

import org.jspecify.annotations.NullMarked;
