/**
 * Explains why a Job stands still. {@link io.gleaner.coordinator.standstill.Diagnosis} decides the
 * cause from facts, and every command that shows or awaits a Job reports its answer.
 */
@NullMarked
package io.gleaner.coordinator.standstill;

import org.jspecify.annotations.NullMarked;
