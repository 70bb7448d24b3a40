/** Chooses the backend of a run. The options of each backend have a package below this one. */
@NullMarked
package io.gleaner.coordinator.cli.backend;

import org.jspecify.annotations.NullMarked;
