/**
 * Works out what a command names, without running it: programs, scripts, files and variables. The
 * result is a guess, and {@link io.gleaner.command.CommandReading} is the only one that is made.
 *
 * <p>Inside this package, each character of a name or a text stands for one byte.
 *
 * <p>The command and its shell scripts go through the parser that substitutes the items. {@code
 * ShellReader} follows {@code cd}, {@code --workdir}, the tilde, assignments, {@code --env}, the
 * {@code PATH}, exported functions, {@code sh -c}, and the arguments of scripts and functions. So
 * {@code reads/$1.fq} in a script becomes {@code reads/{}.fq}. The only command substitutions that
 * it evaluates are {@code pwd}, {@code dirname}, {@code realpath} and {@code readlink}. It does not
 * evaluate conditions, so a name is also looked up in the folders before a {@code cd}.
 *
 * <p>In other languages, only comments, quotes and the usual ways to read a variable are
 * recognized. {@code ProjectSearch} looks for files whose names occur in a script, and reads those
 * sources in turn. It searches the project's folders and paths such as {@code PYTHONPATH}, but not
 * conda or virtual environments, {@code node_modules} or the system's folders.
 *
 * <p>Matching names covers every language's way of importing, but also finds files that are never
 * loaded. When such a file changes, Gleaner therefore asks the user instead of running all items
 * again.
 *
 * <p>The reading has these limits:
 *
 * <ul>
 *   <li>It reads 256 KiB of each script, and 4 MiB in all.
 *   <li>It finds at most 1,000 files that only scripts name, in at most 500 folders.
 *   <li>It lists folders of up to 1,000 entries. In larger ones, it looks up 5,000 names instead.
 *   <li>Of the paths with a placeholder, it keeps the 32 that look most like names of files.
 * </ul>
 */
@NullMarked
package io.gleaner.command;

import org.jspecify.annotations.NullMarked;
