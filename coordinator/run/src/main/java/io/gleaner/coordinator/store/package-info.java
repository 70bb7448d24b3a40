/**
 * The log on disk that holds a Job's collected results.
 *
 * <p>A reader skips damaged lines and leaves them in place, so that the offsets in other files stay
 * valid. For the same reason, a log that ends before the results of its current list begin is
 * padded with lines of spaces.
 */
@NullMarked
package io.gleaner.coordinator.store;

import org.jspecify.annotations.NullMarked;
