/** The options that describe a Job's items, command, limits and results. */
@NullMarked
package io.gleaner.coordinator.cli.options;

import org.jspecify.annotations.NullMarked;
