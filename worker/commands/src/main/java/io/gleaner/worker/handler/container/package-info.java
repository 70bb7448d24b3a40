/**
 * Runs commands in containers so that they behave, and can be stopped, as they would outside.
 *
 * <p>A command sees the following in its container:
 *
 * <ul>
 *   <li>The target of a symbolic link is mounted if the link is part of a mounted path. It is also
 *       mounted if the link is among the first 10,000 entries at the top of the working folder or
 *       of a folder that the command names, or among the first 1,000 anywhere in a declared folder.
 *       Links into system folders lead to the image's files, unless they are declared.
 *   <li>{@code /tmp} is private. If anything in {@code /tmp/NAME} is mounted, all of that folder is
 *       the host's. On Linux, {@code /var/tmp} is the host's.
 *   <li>Only standard input, output and error are passed on.
 *   <li>The container has its own process ids. The command's {@code $$} differs between the slots
 *       of a host, but other processes and other runs can have equal ids.
 *   <li>Rootless Docker shows the user as root. Rootless Podman keeps supplementary groups only
 *       with crun.
 * </ul>
 *
 * <p>A stream handler is restarted when an item names a folder that its container lacks. Once items
 * have named four paths in one folder, the container gets all of that folder.
 *
 * <p>The worker measures the container's memory itself, which needs no control groups. It cannot do
 * so if the engine runs in a virtual machine, as on macOS. It then gives the limit to the engine,
 * and treats exit code 137 as out of memory.
 *
 * <p>In a Slurm job, Docker and Podman need {@code nvidia-smi} on the nodes to get an item's GPUs.
 */
@NullMarked
package io.gleaner.worker.handler.container;

import org.jspecify.annotations.NullMarked;
