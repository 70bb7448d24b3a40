/** The worker that serves all submitted Jobs of a pattern in one replica of a service. */
@NullMarked
package io.gleaner.coordinator.replica;

import org.jspecify.annotations.NullMarked;
