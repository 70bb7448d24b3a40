/** Implements the Kubernetes backend's interfaces with a Kubernetes client. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client;

import org.jspecify.annotations.NullMarked;
