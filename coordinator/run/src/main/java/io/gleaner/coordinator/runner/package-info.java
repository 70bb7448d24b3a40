/** Wires filling, workers and collecting together, and runs a Job to its end. */
@NullMarked
package io.gleaner.coordinator.runner;

import org.jspecify.annotations.NullMarked;
