/** Background threads, stop signals and retry loops. */
@NullMarked
package io.gleaner.coordinator.concurrent;

import org.jspecify.annotations.NullMarked;
