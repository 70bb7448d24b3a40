/**
 * The {@code gleaner} commands, except for the worker. Usage errors are thrown as a {@link
 * io.gleaner.failure.GleanerException} of the configuration kind.
 */
@NullMarked
package io.gleaner.coordinator.cli;

import org.jspecify.annotations.NullMarked;
