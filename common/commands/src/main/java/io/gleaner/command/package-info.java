/**
 * Works out what a command names, without running it: programs, scripts, files and variables. The
 * result is a guess, and {@link io.gleaner.command.CommandReading} is the only one that is made.
 *
 * <p>Inside this package, each character of a name or a text stands for one byte.
 */
@NullMarked
package io.gleaner.command;

import org.jspecify.annotations.NullMarked;
