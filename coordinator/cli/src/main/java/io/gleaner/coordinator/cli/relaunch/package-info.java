/** Starts a run in another process: in the background, or again from its stored command. */
@NullMarked
package io.gleaner.coordinator.cli.relaunch;

import org.jspecify.annotations.NullMarked;
