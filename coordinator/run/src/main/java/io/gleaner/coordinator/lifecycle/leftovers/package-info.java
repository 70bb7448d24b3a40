/** Stops the workers that have outlived their run, on whichever backend they are. */
@NullMarked
package io.gleaner.coordinator.lifecycle.leftovers;

import org.jspecify.annotations.NullMarked;
