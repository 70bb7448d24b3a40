/** Computes a container's environment from ConfigMaps, Secrets and the fields of its pod. */
@NullMarked
package io.gleaner.coordinator.applied.container;

import org.jspecify.annotations.NullMarked;
