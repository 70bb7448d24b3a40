/**
 * Submitted Jobs, which live wholly on the servers and have no coordinator: how they are created,
 * retried and deleted, and what workers do for them besides running their items.
 */
@NullMarked
package io.gleaner.coordinator.submitted;

import org.jspecify.annotations.NullMarked;
