/** Reads the state of a Kubernetes Job and its pods, and explains their problems. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.status;

import org.jspecify.annotations.NullMarked;
