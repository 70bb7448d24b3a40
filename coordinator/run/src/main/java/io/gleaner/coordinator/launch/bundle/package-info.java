/** Packs the worker program and a Java runtime for machines on which Gleaner is not installed. */
@NullMarked
package io.gleaner.coordinator.launch.bundle;

import org.jspecify.annotations.NullMarked;
