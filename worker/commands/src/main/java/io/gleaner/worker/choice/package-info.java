/**
 * Selects the handler of a worker that has a process to itself: a command, a stream handler or a
 * Java class. A guard process watches all of them.
 */
@NullMarked
package io.gleaner.worker.choice;

import org.jspecify.annotations.NullMarked;
