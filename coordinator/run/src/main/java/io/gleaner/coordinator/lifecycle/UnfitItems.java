package io.gleaner.coordinator.lifecycle;

import static io.gleaner.resources.ItemResources.count;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.Notices;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Deals with the items that are too large for every worker. They wait, with a notice, while a
 * larger worker may still come, and then become dead letters.
 */
final class UnfitItems {

  /** The workers of a run do not all start at the same moment. */
  private static final Duration NOTICE_AFTER = Duration.ofSeconds(5);

  /** Limits how long one call keeps the run's loop from its other work. */
  private static final int MAX_ROUNDS = 20;

  private final JobSession session;
  private final Notices notices;
  private @Nullable Instant waitingSince;
  private boolean announced;

  UnfitItems(JobSession session, Notices notices) {
    this.session = session;
    this.notices = notices;
  }

  /**
   * Handles a new snapshot of the backlog.
   *
   * @param largest the capacities of the largest workers that the run could have, if they are known
   */
  void reconcile(Backlog backlog, Optional<List<Size>> largest, Instant now) {
    // Workers may also join the run by themselves.
    List<Size> workers = new ArrayList<>(backlog.workers().values());
    largest.ifPresent(workers::addAll);
    SortedMap<Long, String> unfit = reasons(backlog, workers);
    if (unfit.isEmpty()) {
      waitingSince = null;
    } else if (largest.isPresent()) {
      bury(unfit, workers);
    } else if (waitingSince == null) {
      waitingSince = now;
    } else if (!announced && now.isAfter(waitingSince.plus(NOTICE_AFTER))) {
      announced = true;
      notices.say(
          "item %s %s. It waits for a larger worker, as does any other that is too large."
              .formatted(unfit.firstKey() + 1, unfit.get(unfit.firstKey())));
    }
  }

  /** A snapshot has only the first items of each class, so more may follow these. */
  private void bury(SortedMap<Long, String> first, List<Size> workers) {
    SortedMap<Long, String> unfit = first;
    for (int round = 0; round < MAX_ROUNDS && !unfit.isEmpty(); round++) {
      SortedMap<Long, String> some = unfit;
      session.asLeader(token -> new LedgerRequest.BuryUnfit(token, some));
      unfit = reasons(session.backlog(), workers);
      unfit.keySet().removeAll(some.keySet());
    }
  }

  private static SortedMap<Long, String> reasons(Backlog backlog, List<Size> workers) {
    SortedMap<Long, String> reasons = new TreeMap<>();
    for (Backlog.Waiting item : backlog.next()) {
      Size size = item.stated();
      if (!workers.isEmpty() && workers.stream().noneMatch(size::fitsIn)) {
        reasons.put(item.index(), reason(size, workers.stream().reduce(Size.NONE, Size::max)));
      }
    }
    return reasons;
  }

  private static String reason(Size item, Size most) {
    String tooMuch = "fits on no worker: it needs %s, and the most that one has is %s";
    if (item.milliGpus() > most.milliGpus()) {
      return tooMuch.formatted(count(item.milliGpus(), "GPU"), count(most.milliGpus(), "GPU"));
    }
    if (item.memoryBytes() > most.memoryBytes()) {
      String needed = MemorySize.text(item.memoryBytes());
      String offered = MemorySize.text(most.memoryBytes());
      return tooMuch.formatted(
          needed + " of memory", offered.equals(needed) ? "less than that" : offered);
    }
    if (item.milliCpus() > most.milliCpus()) {
      return tooMuch.formatted(count(item.milliCpus(), "CPU"), count(most.milliCpus(), "CPU"));
    }
    return "fits on no worker: none has %s together".formatted(ItemResources.describe(item));
  }
}
