package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.standstill.ItemFit;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.LedgerRequest;
import java.util.List;
import java.util.SortedMap;

/** Makes dead letters of the items that are too large for every worker that a run could have. */
final class UnfitItems {
  /** Limits how long one call keeps the run's loop from its other work. */
  private static final int MAX_ROUNDS = 20;

  private UnfitItems() {}

  /**
   * Handles a new snapshot of the backlog. It has only the first items of each class, so more may
   * follow those.
   *
   * @param largest the capacities of the largest workers that the run could start
   */
  static void bury(JobSession session, Backlog backlog, List<Size> largest) {
    SortedMap<Long, String> unfit = ItemFit.reasons(backlog, largest);
    for (int round = 0; round < MAX_ROUNDS && !unfit.isEmpty(); round++) {
      SortedMap<Long, String> some = unfit;
      session.asLeader(token -> new LedgerRequest.BuryUnfit(token, some));
      unfit = ItemFit.reasons(session.backlog(), largest);
      unfit.keySet().removeAll(some.keySet());
    }
  }
}
