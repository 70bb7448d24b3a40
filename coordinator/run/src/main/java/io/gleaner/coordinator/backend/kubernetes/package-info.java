/**
 * The interface to Kubernetes clusters, which restart workers by themselves. Its implementation is
 * loaded only when needed.
 */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes;

import org.jspecify.annotations.NullMarked;
