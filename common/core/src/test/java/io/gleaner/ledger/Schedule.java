package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps the times at which the items of a submitted Job are due, and hands out those of a list. An
 * item that is due at once has its index in place of a time.
 */
final class Schedule {
  private final LedgerDraft draft;
  private final LedgerState state;

  Schedule(LedgerDraft draft) {
    this.draft = draft;
    this.state = draft.state;
  }

  void add(long index, Bytes body) {
    state.list = state.list.plus(index, body);
    delay(index, index);
  }

  void addFound(long index) {
    if (state.hasList) {
      delay(index, index);
    }
  }

  void delay(long index, long time) {
    if (state.submitted) {
      state.schedule = state.schedule.plus(index, time);
    }
  }

  void endDelay(long index) {
    if (state.schedule.containsKey(index)) {
      delay(index, index);
    }
  }

  void remove(long index) {
    state.schedule = state.schedule.minus(index);
    state.list = state.list.minus(index);
  }

  /** Returns the number of items that are not due yet, and the earliest of their times. */
  LongSummaryStatistics delays() {
    return state.schedule.values().stream()
        .mapToLong(Long::longValue)
        .filter(time -> time > draft.now)
        .summaryStatistics();
  }

  LedgerReply take(LedgerRequest.TakeListed take) {
    if (!state.hasList) {
      return new LedgerReply.Declined();
    }
    for (long index : take.returned()) {
      if (state.schedule.containsKey(index)) {
        delay(index, blockedUntil(index) > draft.now ? blockedUntil(index) : index);
      }
    }
    List<WorkItem> taken = new ArrayList<>();
    for (long index : due(take.most())) {
      if (blockedUntil(index) > draft.now) {
        delay(index, blockedUntil(index));
      } else {
        taken.add(new WorkItem(index, bodyOf(index)));
        delay(index, draft.now + state.spec.shortLeaseMillis());
      }
    }
    long wait =
        state.schedule.values().stream()
            .mapToLong(time -> Math.max(0, time - draft.now))
            .min()
            .orElse(-1);
    return new LedgerReply.Listed(taken, wait);
  }

  /** Redis orders the members that have the same score as texts. */
  private List<Long> due(int most) {
    return state.schedule.entrySet().stream()
        .filter(it -> it.getValue() <= draft.now)
        .sorted(
            Map.Entry.<Long, Long>comparingByValue()
                .thenComparing(Comparator.comparing(it -> it.getKey().toString())))
        .limit(most)
        .map(Map.Entry::getKey)
        .toList();
  }

  private long blockedUntil(long index) {
    Lease lease = state.leases.get(index);
    if (lease != null && state.backups.get(index) instanceof Backup.Wanted) {
      return 0;
    } else if (lease != null) {
      return Math.min(lease.expiresAt(), draft.now + state.spec.shortLeaseMillis());
    }
    return Cancelling.isAsked(draft, index) ? 0 : draft.history(index).notBefore();
  }

  private Bytes bodyOf(long index) {
    Bytes body = state.list.get(index);
    return body != null ? body : Objects.requireNonNull(state.found.get(index)).body();
  }
}
