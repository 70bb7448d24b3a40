/** Shows the progress and the outcome of a Job: the progress line, summaries and metrics. */
@NullMarked
package io.gleaner.coordinator.watch.progress;

import org.jspecify.annotations.NullMarked;
