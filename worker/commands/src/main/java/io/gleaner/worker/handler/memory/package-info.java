/**
 * Measures the memory of commands, and enforces their limits.
 *
 * <p>The limit of {@code --item-memory} needs Linux. Memory is sampled about ten times a second,
 * and less often if that takes much CPU time, so a command can exceed its limit briefly. Pages that
 * the command's processes share count once. Mapped files do not count, and neither do processes
 * that start a session of their own. The processes of {@code --container} are measured.
 *
 * <p>A command that the kernel kills for memory also counts as out of memory. Without {@code
 * --item-memory}, it is retried while its worker runs nothing else. If a larger item of the same
 * worker was running, the killed item gets its attempt back instead.
 */
@NullMarked
package io.gleaner.worker.handler.memory;

import org.jspecify.annotations.NullMarked;
