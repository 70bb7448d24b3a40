package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.LedgerSpec;

/**
 * Extends leases beyond the short lease, as the Job's lease, the work invested or a handover of the
 * run demands. A heartbeat asks for the extension, and the worker relies on it only after a
 * barrier, because a restart of Redis waits out only short leases.
 */
final class LeaseExtension {
  /** The shortest loss of contact that an attempt survives once its lease has grown. */
  private static final long MIN_GROWN_MILLIS = 180_000;

  private LeaseExtension() {}

  /** Returns the length of the extended lease to ask for now, or 0 for none. */
  static long wantedMillis(WorkerDraft draft, InFlightItem item) {
    LedgerSpec spec = draft.spec();
    if (spec.speculate() || Chunk.is(item.index())) {
      return 0;
    }
    long brief = spec.shortLeaseMillis();
    long age = draft.now - item.grantedAt;
    long wanted = spec.leaseMillis();
    if (draft.lifetime.inHandover()) {
      wanted = Math.max(wanted, draft.settings.leases().in(spec).maxMillis());
    } else if (age >= growthAgeMillis(brief)) {
      // The added short lease covers the time since the last heartbeat, and that of stopping.
      long grown = Math.max(age, MIN_GROWN_MILLIS) + brief;
      wanted = Math.max(wanted, Math.min(grown, draft.settings.leases().in(spec).maxMillis()));
    }
    return wanted > brief ? wanted : 0;
  }

  /**
   * Returns the age from which a lease grows. It leaves time for a heartbeat and a barrier before
   * the attempt has run for two short leases.
   */
  static long growthAgeMillis(long shortLeaseMillis) {
    return shortLeaseMillis * 3 / 2;
  }

  /** Asks for the extension at once if an item that has just started is entitled to one. */
  static void started(WorkerDraft draft, InFlightItem item) {
    if (!item.batch && wantedMillis(draft, item) > 0) {
      draft.heartbeats.scheduleSoon();
    }
  }

  /**
   * Returns the item with an extension that the next barrier will confirm. An extension that is
   * waiting already is kept instead, or else slow barriers would never confirm any.
   */
  static InFlightItem offered(WorkerDraft draft, InFlightItem item, long until) {
    draft.barriers.requireForExtension();
    return item.extension != null
        ? item
        : item.withExtension(new Pending(until, draft.barriers.forExtension()));
  }

  static void barrierPassed(WorkerDraft draft, long number) {
    if (draft.barriers.forExtension() < number) {
      return;
    }
    for (InFlightItem item : draft.items.values()) {
      if (item.extension != null && item.extension.barrier() <= number) {
        draft.items.put(item.renewedUntil(item.extension.until()).withExtension(null));
      }
    }
  }

  static void barrierBroken(WorkerDraft draft) {
    for (InFlightItem item : draft.items.values()) {
      if (item.extension != null) {
        draft.items.put(item.withExtension(null));
      }
    }
  }

  /** An extension that the ledger has granted, and the barrier that will make it durable. */
  record Pending(long until, long barrier) {}
}
