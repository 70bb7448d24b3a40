/**
 * Submitted Jobs, which live wholly on the servers and have no coordinator: how they are created,
 * retried and deleted, and what workers do for them besides running their items.
 *
 * <p>A worker is registered with a Job only during its turn. Between turns, it renews a {@code
 * PlaceInLine} on the Job, which keeps the diagnosis from reporting {@code NoWorker}. No rule of
 * the ledger depends on that note.
 *
 * <p>A service can outlive a full heap, in which any thread may have died or lost a reply. A
 * worker's lasting threads are therefore restarted when they die, and a turn that has seen a full
 * heap is ended once it is idle.
 */
@NullMarked
package io.gleaner.coordinator.submitted;

import org.jspecify.annotations.NullMarked;
