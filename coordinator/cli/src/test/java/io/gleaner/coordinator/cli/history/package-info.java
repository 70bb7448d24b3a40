/** Plays the generated histories that judge whole results in this process, on servers in memory. */
@NullMarked
package io.gleaner.coordinator.cli.history;

import org.jspecify.annotations.NullMarked;
