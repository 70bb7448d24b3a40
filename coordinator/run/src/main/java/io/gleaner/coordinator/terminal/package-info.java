/** Facts about the terminal, and the formatting of numbers and times for it. */
@NullMarked
package io.gleaner.coordinator.terminal;

import org.jspecify.annotations.NullMarked;
