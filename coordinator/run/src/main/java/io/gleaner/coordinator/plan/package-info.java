/**
 * Decides which items of a list must run, given what earlier runs have recorded. It does no I/O.
 */
@NullMarked
package io.gleaner.coordinator.plan;

import org.jspecify.annotations.NullMarked;
