/** Moves the messages of other programs from a queue into a log, which is a Job's list. */
@NullMarked
package io.gleaner.coordinator.messages;

import org.jspecify.annotations.NullMarked;
