/**
 * The interface to Kubernetes clusters, which restart workers by themselves. Its implementation is
 * loaded only when needed.
 */
@NullMarked
package io.gleaner.coordinator.launch.cluster;

import org.jspecify.annotations.NullMarked;
