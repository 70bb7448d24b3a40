/** Writes results where the user asked for them: standard output, tables and job logs. */
@NullMarked
package io.gleaner.coordinator.results.output;

import org.jspecify.annotations.NullMarked;
