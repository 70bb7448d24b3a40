/**
 * Defines the interface to a Job's ledger, with its requests and replies. The ledger records which
 * items are leased, done or failed. The Lua scripts in {@code io.gleaner.ledger.redis} implement
 * its rules.
 *
 * <p>docs/internals/protocol.md has the rules that keep items safe. The rules below only decide
 * when and where an item is granted, so they need no durability barrier.
 *
 * <h2>Bad hosts</h2>
 *
 * <p>A machine with a lost mount or a full disk fails items faster than the other machines finish
 * them. The ledger retries those items elsewhere, and excludes the machine until it works again. A
 * host is an entry of {@code --ssh}, a node of Slurm or Kubernetes, or the host name of a separate
 * worker. Nothing changes for a Job on one host.
 *
 * <ul>
 *   <li>An item that has failed gets the next free slot of a host on which it has not failed. If no
 *       such slot is free within two minutes, or 100 items wait already, any host may retry it.
 *   <li>A host is paused after five failed attempts in a row, provided that another host is up and
 *       not paused. In some lists failures are common, so a success after several failures raises
 *       that limit to three times their number, up to 100.
 *   <li>A host is paused at once if Gleaner cannot copy an input to it, or store an output or a
 *       checkpoint there. That attempt does not count, unless the item has failed before.
 *   <li>A paused host gets one new item after 5 s. A success ends the pause, and each failure
 *       doubles it, up to 320 s. The pause also ends if one of the host's failed items fails
 *       elsewhere too, before any has succeeded.
 *   <li>If one of its failed items succeeds elsewhere, the host gets a new item at once, because
 *       the cause may have been an outage that has passed. Unfinished items get back the attempts
 *       that they failed there. If the new item fails too, the host is excluded.
 *   <li>An excluded host gets a new item after 30 s. A success brings the host back, and each
 *       failure doubles that time, up to 32 minutes. Meanwhile its workers exit on SSH hosts and
 *       Slurm, and stay idle elsewhere. A resumed run trusts every host again.
 *   <li>An item that fits only on a paused host runs there, and its attempts count. If that host is
 *       excluded, the item first waits two minutes for another one. It becomes a dead letter if the
 *       host has no worker left.
 * </ul>
 *
 * <p>Only the outcomes of a healthy host can exclude or clear another host. Otherwise two bad hosts
 * would clear each other, and the first success after a common outage would exclude all other
 * hosts. Attempts that run out of memory, or that an {@code Ignore} or {@code Wait} rule covers,
 * are not held against a host.
 *
 * <p>If items are not retried, as with {@code --max-attempts 1}, no other host can show that an
 * item is valid. A bad host is then paused but not excluded, and the items that it has taken become
 * dead letters. With chunks, those can be thousands.
 *
 * <p>A requeued message would return at once to the bad host, which has the free slots. Its worker
 * therefore parks the delivery, and stores the item in the ledger as an <em>offer</em>. A worker on
 * another host runs the offer without a delivery. The parked delivery is claimed again every 5 s,
 * which repeats a lost offer.
 *
 * <h2>Items of different sizes</h2>
 *
 * <p>When items have their own resource requests, the order of the queue cannot decide what a
 * worker runs. The ledger then keeps the <em>backlog</em>, an ordered index of unfinished items
 * with their requests. The backlog only suggests what to claim, and may be emptied at any time.
 * Found items are added only after a barrier, because a crash could give their indexes to other
 * items.
 *
 * <p>A run fills the backlog with up to 100,000 items or 64 MiB. Workers also add their own
 * deliveries, about 200 each, so a Job can end without a coordinator. In that case, many items that
 * fit on no worker block the items behind them.
 *
 * <p>Later items may overtake a large item as long as earlier items block it anyway. Once only
 * later items block it, one worker makes room for it. An item that fits nowhere becomes a dead
 * letter only once every SSH host has reported its capacity or is excluded.
 *
 * <h2>Rate limits</h2>
 *
 * <p>The ledger grants items at even intervals. They are 2% longer than the rate requires, because
 * commands never start exactly on time. A delay of more than half an interval is not made up, so no
 * second has more than one start above the rate. Commands may still start closer together if their
 * inputs are copied or their containers are started after the grant.
 *
 * <h2>Items that ask to wait</h2>
 *
 * <p>A commit under a {@code Wait} rule pauses the Job. An item that keeps asking although other
 * items succeed is probably bad itself. From its third such request it is <em>solo</em>: its
 * requests only delay its own retry. A solo item never pauses the Job again, because in a real
 * outage the other items do that.
 *
 * <p>The lowest index is claimed first, so a bad item could take the first start after each pause,
 * and nothing would ever succeed. An item that asks twice without a success in between therefore
 * <em>gives way</em>: its retry is delayed beyond the pause, until the next success at the latest.
 * The last item that could start does not give way, so that the end of an outage is noticed.
 * Workers also claim such items after all others.
 *
 * <p>A throttled service refuses many good items once. The standstill {@code ItemsWaiting}
 * therefore reports only the items that have asked twice since the last success.
 */
@NullMarked
package io.gleaner.ledger;

import org.jspecify.annotations.NullMarked;
