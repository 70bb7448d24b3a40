/**
 * Takes a named Job from one version of its list to the next: reads the records, the list and the
 * files for the planner, and writes what it has decided.
 */
@NullMarked
package io.gleaner.coordinator.revision;

import org.jspecify.annotations.NullMarked;
