/** Reads the output of a result, also if it is kept in a file. */
@NullMarked
package io.gleaner.coordinator.output;

import org.jspecify.annotations.NullMarked;
