/**
 * Builds the objects that Gleaner creates, and fits them to what a namespace admits.
 *
 * <p>Pods are fitted to a namespace's LimitRanges and ResourceQuotas as follows:
 *
 * <ul>
 *   <li>Without default requests, a worker asks for 100m of CPU and 256 MiB, so that it is not the
 *       first pod to be evicted.
 *   <li>A default limit that is below a worker's request is raised to that request.
 *   <li>If a CPU limit is required, a worker gets one CPU for each item that it runs at once. In a
 *       small quota it gets its share, but at least 500m and at least its request.
 *   <li>If a memory limit is required, a worker's limit is its request. Without a request, the user
 *       must give {@code --item-memory} or {@code --memory}.
 *   <li>Requests are raised to meet a minimum, or a highest ratio of limit to request.
 *   <li>The server's default limits of 1 CPU and 2 GiB are lowered to the namespace's maximum, or
 *       to half of its quota.
 * </ul>
 *
 * <p>This needs the right to list {@code limitranges} and {@code resourcequotas}. Without it, pods
 * have only the resources that the user states. Other containers of a pod template are not changed,
 * and quotas with a scope selector are ignored.
 */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.spec;

import org.jspecify.annotations.NullMarked;
