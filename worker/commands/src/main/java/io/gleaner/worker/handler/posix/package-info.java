/**
 * POSIX process control, for what {@link java.lang.ProcessBuilder} lacks: arguments as raw bytes,
 * process groups, and waiting for all of a child's pipes on one thread. A guard process kills the
 * children when their worker dies.
 */
@NullMarked
package io.gleaner.worker.handler.posix;

import org.jspecify.annotations.NullMarked;
