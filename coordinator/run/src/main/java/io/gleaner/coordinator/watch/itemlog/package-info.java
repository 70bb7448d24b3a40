/** Selects the logs of a Job's attempts, and formats them for people. */
@NullMarked
package io.gleaner.coordinator.watch.itemlog;

import org.jspecify.annotations.NullMarked;
