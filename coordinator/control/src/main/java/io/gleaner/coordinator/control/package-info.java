/** Finds, opens and controls Jobs for the command line and the Java API. It is not a public API. */
@NullMarked
package io.gleaner.coordinator.control;

import org.jspecify.annotations.NullMarked;
