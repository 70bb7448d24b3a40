package io.gleaner.ledger;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The leases that outlast a silence of their worker and a restart of Redis. */
final class ExtendedLeases {
  private ExtendedLeases() {}

  /** Summarizes the ends of a worker's extended leases that have not expired. */
  static LongSummaryStatistics of(LedgerDraft draft, String worker) {
    return grantsOf(draft, worker).stream()
        .map(grant -> leaseOf(draft, grant))
        .filter(Objects::nonNull)
        .mapToLong(Lease::expiresAt)
        .filter(end -> draft.now < end)
        .summaryStatistics();
  }

  /** Returns a worker as a summary shows it. */
  static RegisteredWorker summarize(LedgerDraft draft, RegisteredWorker worker) {
    LongSummaryStatistics ends = of(draft, worker.info().id());
    boolean overdue = draft.now > worker.seenAt() + draft.state.spec.shortLeaseMillis() / 3;
    long chunks =
        grantsOf(draft, worker.info().id()).stream()
            .filter(it -> Chunk.is(it.index()) && draft.state.leases.containsKey(it.index()))
            .count();
    RegisteredWorker shown = worker.withChunks(draft.state.spec.chunk() > 0 ? chunks : 0);
    return overdue && ends.getCount() > 0 ? shown.holding(ends.getCount(), ends.getMax()) : shown;
  }

  /**
   * Ends the extended leases that a worker no longer holds. A restart has lost the writes that
   * ended them.
   */
  static void disown(LedgerDraft draft, String worker, Set<Grant> held) {
    for (Grant grant : grantsOf(draft, worker)) {
      Lease lease = leaseOf(draft, grant);
      if (lease != null && !held.contains(grant)) {
        Recovery.drop(draft, grant.index(), lease, false);
      }
    }
  }

  private static List<Grant> grantsOf(LedgerDraft draft, String worker) {
    return draft.state.grants.entrySet().stream()
        .filter(entry -> entry.getValue().equals(worker))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static @Nullable Lease leaseOf(LedgerDraft draft, Grant grant) {
    Lease lease = draft.state.leases.get(grant.index());
    return lease != null && lease.extended() && lease.token() == grant.token() ? lease : null;
  }
}
