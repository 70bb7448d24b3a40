package io.gleaner.coordinator.job.session;

import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.ItemState;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * The states in which a request to cancel some items has found them.
 *
 * @param items the items' indexes, by their state
 * @param tooLate true if some of the items are unfinished, but the Job had ended
 */
public record ItemStates(Map<ItemState, BitSet> items, boolean tooLate) {
  /**
   * Cancels the items with these indexes, none of which may be negative.
   *
   * @param unknown returns the error for a position at which the Job has no item; nothing is
   *     cancelled then
   */
  public static ItemStates cancel(
      JobSession session, Collection<Long> indexes, LongFunction<GleanerException> unknown) {
    // Unknown items have the highest indexes, so the first request finds them.
    List<Long> descending =
        indexes.stream().distinct().sorted((a, b) -> Long.compare(b, a)).toList();
    Map<ItemState, BitSet> items = new EnumMap<>(ItemState.class);
    boolean tooLate = false;
    for (int from = 0; from < descending.size(); from += JobSession.MAX_CANCELLED_PER_REQUEST) {
      List<Long> some =
          descending.subList(
              from, Math.min(descending.size(), from + JobSession.MAX_CANCELLED_PER_REQUEST));
      LedgerReply.Cancelling reply = session.cancel(some);
      for (int i = 0; i < some.size(); i++) {
        ItemState state = reply.items().get(i);
        if (state == ItemState.UNKNOWN) {
          throw unknown.apply(session.positions().positionOf(some.get(i)));
        }
        items.computeIfAbsent(state, _ -> new BitSet()).set(Math.toIntExact(some.get(i)));
        tooLate |=
            reply.view().phase().terminal()
                && (state == ItemState.RUNNING || state == ItemState.WAITING);
      }
    }
    return new ItemStates(items, tooLate);
  }

  /** Returns the error for a position beyond the end of the list. */
  public static GleanerException noSuchItem(JobSession session, long position) {
    JobSnapshot job = session.summary();
    String known = job.total() < 0 ? "only %s have been read so far." : "it has %s.";
    return GleanerException.configuration(
        ("Job %s has no item %s: " + known + " Nothing was cancelled.")
            .formatted(job.job(), position + 1, session.positions().positionOf(job.filled())));
  }
}
