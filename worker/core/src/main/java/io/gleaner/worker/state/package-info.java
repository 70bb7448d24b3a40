/**
 * The worker's decisions, as a pure function of its state, the latest events and the time.
 *
 * <p>docs/internals/protocol.md has the rules that keep items safe. The rules below keep the slots
 * busy. A request to the servers takes longer than a short item, so a worker holds work before its
 * slots are free, and starts that work without asking the ledger.
 *
 * <p>An item that has not begun can always be taken back. The only exception is an item that was
 * sent ahead to another program's stream handler, because the stream protocol cannot withdraw it.
 *
 * <h2>Getting work</h2>
 *
 * <ul>
 *   <li>A chunk runs in all free slots, after any single items. Tiny items get only as many slots
 *       as finish their chunk in about 16 ms, because more threads would hinder each other.
 *   <li>The worker prefetches up to 250 ms of work, and at most 16 chunks. It always holds enough
 *       chunks for four items in each free slot. It releases prefetched items if no item has ended
 *       for half a second, and a chunk if that has waited a second for a slot.
 *   <li>Nothing is prefetched behind a chunk that takes more than 750 ms. The worker asks for the
 *       next chunk when the first slot is idle, so that the slots do not wait for the slowest item.
 *   <li>A worker whose round trips take 10 ms or more holds {@code Spares}. Claiming those items
 *       ahead would save one more round trip, but they would all become suspect if the host were
 *       lost.
 *   <li>A stream handler is sent up to 255 further items, and at most 31 ms of work. Each tiny call
 *       would otherwise wait for two switches between processes.
 * </ul>
 *
 * <h2>Splitting a chunk</h2>
 *
 * <p>The worker reviews each chunk every 125 ms, and commits its successes as a <em>part</em> every
 * half second. Once an item has run for 125 ms, nothing more is sent ahead, and all free slots
 * help.
 *
 * <p>To <em>split</em> a chunk is to send its last commit early. Its running items get their own
 * leases, and the items that have not begun are published singly. A chunk is split in these cases:
 *
 * <ul>
 *   <li>An item has run for half a second, or for 125 ms while slots are idle and the chunk has
 *       nothing left for them. Such an item must not keep the next chunk from the slots.
 *   <li>A part is due, but an item has failed or has found new items. Those outcomes need a commit
 *       of their own.
 *   <li>A part is due, and the items take more than 125 ms on average. A lease for each then costs
 *       little, and gives each item its own count of attempts.
 *   <li>The ledger answers a part with {@code HandOver}, because the rest of the chunk is more than
 *       this worker's share of the unfinished items. The last items must spread over all workers.
 *   <li>The previous part has no answer yet, so a crash would repeat too much.
 *   <li>The output has reached 4 MiB.
 *   <li>One of the controls below forbids further starts.
 * </ul>
 *
 * <p>A split waits for the items that a stream handler cannot give back, so that none is published
 * while the program might still run it. If the output is full or one of those items is cancelled,
 * the program is killed instead.
 *
 * <h2>Controls</h2>
 *
 * <p>A pause, a drain, a new rate, a stop, fewer slots or the Job's end make the worker take back
 * everything that has not begun. A cancelled item makes it take back the rest of that item's chunk.
 * A hint tells the worker of such a change at once. If the hint is lost, the worker learns of a
 * pause or the end within a second, and of new settings and cancellations with its next heartbeat.
 *
 * <p>An outcome under a {@code Wait} or {@code FailJob} rule holds all slots of its worker, and is
 * committed at once. The worker takes back what the ledger's answer forbids, and only then releases
 * the slots. If the item only waits by itself, the other chunks go on. In a Job with such a rule,
 * nothing is sent ahead to a handler that cannot give it back.
 *
 * <p>A pause also ends prefetching until an item has run without asking to wait. Each pause of a
 * long outage therefore splits only the chunks that had begun.
 *
 * <h2>Waiting retries</h2>
 *
 * <p>A worker parks up to 10,000 deliveries whose retries are not due. Beyond the first 200, or
 * 1,000 under a {@code Wait} rule, they may total 16 MiB. A worker without room for more reports
 * the state {@code full}, from which the diagnosis finds the standstill {@code RetriesWaiting}.
 *
 * <p>In a submitted Job, such a worker claims its oldest retries early instead. During an outage
 * that would use up the attempts of good items, so the ledger then refuses those claims (see
 * early-retries.lua).
 */
@NullMarked
package io.gleaner.worker.state;

import org.jspecify.annotations.NullMarked;
