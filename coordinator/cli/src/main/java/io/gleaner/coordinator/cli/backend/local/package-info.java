/** The options for workers on this machine. */
@NullMarked
package io.gleaner.coordinator.cli.backend.local;

import org.jspecify.annotations.NullMarked;
