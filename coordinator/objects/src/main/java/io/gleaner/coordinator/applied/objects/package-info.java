/**
 * The model of applied objects and their workers, and the interfaces for storing them and running
 * their programs. The package does no I/O.
 */
@NullMarked
package io.gleaner.coordinator.applied.objects;

import org.jspecify.annotations.NullMarked;
