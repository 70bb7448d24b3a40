/**
 * Formats objects and workers as kubectl does: tables, descriptions and trees. The package does no
 * I/O and reads no clock.
 */
@NullMarked
package io.gleaner.coordinator.applied.display;

import org.jspecify.annotations.NullMarked;
