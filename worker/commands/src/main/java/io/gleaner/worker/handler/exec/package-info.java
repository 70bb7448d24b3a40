/**
 * Handlers that run external programs: either one command per item, or one long-running program per
 * slot.
 *
 * <p>The exit codes of a command's last pipe are read in one of these ways, and {@code PipeVerdict}
 * then judges them:
 *
 * <ul>
 *   <li>If a bash script plainly ends with its pipe, one appended line writes {@code PIPESTATUS} to
 *       a file. That costs less than a trap.
 *   <li>Otherwise a {@code DEBUG} trap does so, except in a script with a loop, which it would slow
 *       down. An {@code EXIT} trap is added only if a pipe may be the last thing to run, because
 *       that trap keeps bash from replacing itself with the last command.
 *   <li>Where neither works, as in dash and zsh, each program of the last pipe runs in a subshell
 *       that reports its code.
 * </ul>
 */
@NullMarked
package io.gleaner.worker.handler.exec;

import org.jspecify.annotations.NullMarked;
