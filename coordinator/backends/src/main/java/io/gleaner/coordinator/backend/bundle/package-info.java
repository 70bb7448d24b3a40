/** Packs the worker program and a Java runtime for machines on which Gleaner is not installed. */
@NullMarked
package io.gleaner.coordinator.backend.bundle;

import org.jspecify.annotations.NullMarked;
