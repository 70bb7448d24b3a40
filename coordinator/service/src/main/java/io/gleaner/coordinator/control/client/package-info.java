/**
 * The logic behind the kubectl-style commands: creating, changing, selecting and waiting for stored
 * objects.
 */
@NullMarked
package io.gleaner.coordinator.control.client;

import org.jspecify.annotations.NullMarked;
