/** Runs workers as the pods of a Kubernetes Job, whose controller keeps them running. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client;

import org.jspecify.annotations.NullMarked;
