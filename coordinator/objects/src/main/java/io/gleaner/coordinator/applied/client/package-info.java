/**
 * The logic behind the kubectl-style commands: creating, changing, selecting and waiting for stored
 * objects.
 */
@NullMarked
package io.gleaner.coordinator.applied.client;

import org.jspecify.annotations.NullMarked;
