/** Computes the schedule of faults from a seed. */
@NullMarked
package io.gleaner.faults.schedule;

import org.jspecify.annotations.NullMarked;
