/**
 * Decides which process owns a state folder, also among nodes that share the folder but neither
 * their file locks nor their clocks.
 *
 * <p>A process becomes the owner in three steps:
 *
 * <ol>
 *   <li>It takes the file lock and reads the highest generation, {@code owners/N}. It goes on if
 *       that owner has released the folder, was on this machine, or has been silent for 20
 *       heartbeats.
 *   <li>It renames a prepared folder to {@code owners/N+1}, which succeeds for only one process. It
 *       checks that no higher number exists, and removes the lower ones.
 *   <li>If it has replaced a silent owner, it carries out a {@code Takeover}. The first Redis on
 *       the copied data always settles, and the leases of the old owner's local workers must
 *       expire.
 * </ol>
 *
 * <p>An owner has been replaced when its heartbeat file is gone. It checks that with every
 * heartbeat and every poll, and before it changes a note, writes a table, sends the end
 * notification or exits.
 *
 * <p>The collector checks it twice for each page of results. A page that passes the first check was
 * durable before the successor copied Redis' data, so its output files may be published. A page
 * that passes the second check was in the log before the successor copied the log, so the page may
 * be discarded from the ledger.
 *
 * <p>Redis is started, and copies are put into place, by paths that lead through {@code owners/N}.
 * These steps therefore fail for a process that was paused between a check and the step. Redis'
 * guard kills the server within two seconds when that path disappears.
 *
 * <p>After a reboot, any container counts as another node, and so does a Linux machine without
 * {@code /etc/machine-id}. The files of applied Jobs are protected only by the coordinator's lead
 * in the ledger and by file locks.
 */
@NullMarked
package io.gleaner.coordinator.owner;

import org.jspecify.annotations.NullMarked;
