/** Converts the files that older releases left in a Job's state folder. */
@NullMarked
package io.gleaner.coordinator.job.upgrade;

import org.jspecify.annotations.NullMarked;
