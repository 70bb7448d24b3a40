/**
 * The logic behind the kubectl-style commands: creating, changing, selecting and waiting for stored
 * objects.
 */
@NullMarked
package io.gleaner.coordinator.service.client;

import org.jspecify.annotations.NullMarked;
