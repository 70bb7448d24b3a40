/**
 * Operating system support: this process's arguments, environment, signals and logging, the choice
 * of a shell, and the cleanup of processes that dead workers left behind.
 */
@NullMarked
package io.gleaner.process;

import org.jspecify.annotations.NullMarked;
