/**
 * Runs workers in allocations of a Slurm cluster.
 *
 * <p>The run asks {@code squeue} about all its allocations at once, every 30 s. Just after a
 * submission or a failure, it asks as often as every 3 s.
 *
 * <h2>Items of different sizes</h2>
 *
 * <p>Each group of similar items gets its own allocations, with room for its largest item and for
 * average ones beside it. An allocation takes no items of a smaller group, so only items that need
 * GPUs hold them.
 *
 * <p>The groups share {@code -p} and {@code --slurm-pending}. If nothing is left for a group,
 * another allocation gives way after two minutes: a pending one is cancelled, and a running one
 * finishes its items first. That time doubles whenever a group has to give up its only allocation.
 *
 * <p>An item that runs out of memory waits for an allocation with twice as much, or with the most
 * that the site allows. If {@code sinfo} lists a node that fits an item but Slurm provides none,
 * the item becomes a dead letter after 30 minutes.
 *
 * <h2>A run that is requeued</h2>
 *
 * <p>Slurm usually keeps a requeued job in the queue for two minutes or more. A run that is itself
 * a batch job therefore notifies its allocations 10 s before it exits, and their leases grow to
 * {@code --max-lease}. If leases were always that long, a failed node would hold its items for an
 * hour. A Job that is cancelled meanwhile stays cancelled when the run returns, even with {@code
 * --refresh}.
 *
 * <h2>Adopting allocations</h2>
 *
 * <p>A resumed run adopts running and pending allocations, which keep their environment and their
 * {@code --max-lease}. A changed {@code --slurm} replaces only the pending ones. Workers that
 * {@code srun} has started inside an allocation stop with their run.
 *
 * <p>All allocations are cancelled after a change of the command, its scripts, a setting of the
 * workers, {@code --slurm-dir} or Gleaner itself. A changed variable cancels them if {@code --env}
 * names it, or if the command or one of its scripts reads it outside a container. Recompiled Java
 * classes are noticed only in jars and in the handler's own folder.
 *
 * <h2>Rare events</h2>
 *
 * <ul>
 *   <li>A suspended allocation is kept, and counts towards {@code -p}. Other allocations may take
 *       over its items once their leases have expired.
 *   <li>If an allocation's end time moves, its worker follows within about 30 s.
 *   <li>An allocation that Slurm holds, as after a failed prolog, is cancelled and replaced. The
 *       pause before that doubles from 2 s to 10 minutes. If a user or an administrator holds the
 *       allocation, the run waits.
 *   <li>At the site's limit on submitted jobs, the next allocation is submitted when a job ends.
 * </ul>
 */
@NullMarked
package io.gleaner.coordinator.backend.slurm;

import org.jspecify.annotations.NullMarked;
