/** Writes and reads the file of {@code --joblog}, in GNU parallel's format. */
@NullMarked
package io.gleaner.coordinator.results.joblog;

import org.jspecify.annotations.NullMarked;
