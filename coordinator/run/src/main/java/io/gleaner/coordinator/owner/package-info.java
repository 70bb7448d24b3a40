/**
 * Decides which process owns a state folder, also among nodes that share the folder but neither
 * their file locks nor their clocks.
 */
@NullMarked
package io.gleaner.coordinator.owner;

import org.jspecify.annotations.NullMarked;
