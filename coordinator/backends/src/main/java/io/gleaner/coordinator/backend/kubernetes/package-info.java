/**
 * Runs workers as the pods of a Kubernetes Job. It reaches the cluster through interfaces whose
 * implementation, in the package {@code client}, is loaded only when needed.
 */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes;

import org.jspecify.annotations.NullMarked;
