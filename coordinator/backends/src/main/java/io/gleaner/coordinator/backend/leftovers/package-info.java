/** Finds the workers that earlier runs have left behind, in the notes of all remote backends. */
@NullMarked
package io.gleaner.coordinator.backend.leftovers;

import org.jspecify.annotations.NullMarked;
