/** Computes a container's environment from ConfigMaps, Secrets and the fields of its pod. */
@NullMarked
package io.gleaner.coordinator.service.container;

import org.jspecify.annotations.NullMarked;
