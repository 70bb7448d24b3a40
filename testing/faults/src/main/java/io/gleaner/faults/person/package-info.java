/** Simulates a user who runs Gleaner at a terminal, and records what happens. */
@NullMarked
package io.gleaner.faults.person;

import org.jspecify.annotations.NullMarked;
