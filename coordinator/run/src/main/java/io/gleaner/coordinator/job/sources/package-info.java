/** Describes what a Job's results are made from, besides its items and its command's words. */
@NullMarked
package io.gleaner.coordinator.job.sources;

import org.jspecify.annotations.NullMarked;
