/** Sends the files of {@code --send} and {@code --send-input} to the workers that ask for them. */
@NullMarked
package io.gleaner.coordinator.transfer;

import org.jspecify.annotations.NullMarked;
