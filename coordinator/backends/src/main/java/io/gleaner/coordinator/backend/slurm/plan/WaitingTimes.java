package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.sharing.SharePlanner;
import io.gleaner.ledger.Backlog;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;

/** Knows for how long the next items of the backlog have waited. */
final class WaitingTimes {
  private Map<Long, Instant> since = Map.of();

  void observe(Backlog backlog, Instant now) {
    since =
        backlog.next().stream()
            .collect(
                Collectors.toMap(
                    Backlog.Waiting::index, it -> since.getOrDefault(it.index(), now)));
  }

  /** Returns true if a worker that could run the item would have taken it by now. */
  boolean isPassedOver(long index, Instant now) {
    return since.getOrDefault(index, now).plus(SharePlanner.TIME_TO_TAKE).isBefore(now);
  }
}
