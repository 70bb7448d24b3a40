/** The private Redis that a run starts in a Kubernetes namespace if no servers are configured. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.server;

import org.jspecify.annotations.NullMarked;
