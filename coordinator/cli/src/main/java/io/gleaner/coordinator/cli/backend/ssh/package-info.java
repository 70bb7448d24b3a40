/** The options for workers on SSH hosts. */
@NullMarked
package io.gleaner.coordinator.cli.backend.ssh;

import org.jspecify.annotations.NullMarked;
