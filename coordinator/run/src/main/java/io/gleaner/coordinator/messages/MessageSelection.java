package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Says which of the logged messages are the items of a Job.
 *
 * @param skipped the indexes in the log of the messages that are left out
 * @param repeated the positions in the list of new messages that take the place of an equal one
 */
record MessageSelection(BitSet skipped, BitSet repeated) {
  /** Selects all messages that are not given up. */
  static MessageSelection allBut(BitSet givenUp) {
    return new MessageSelection(givenUp, new BitSet());
  }

  /**
   * Also leaves out each message that a later one repeats. Equal items have the same output, which
   * can be the result of only one of them.
   *
   * @param known how many of the messages earlier Jobs have had
   */
  MessageSelection latestOnly(ItemCursor log, long known) {
    BitSet left = (BitSet) skipped.clone();
    BitSet repeats = new BitSet();
    FingerprintIndex latest = new FingerprintIndex();
    for (WorkItem item = log.next(); item != null; item = log.next()) {
      long body = Fingerprint.of(item.body());
      int before = latest.peek(body);
      if (before != FingerprintIndex.ABSENT) {
        left.set(before);
        repeats.set((int) item.index(), item.index() >= known);
      }
      latest.add(body, (int) item.index());
    }
    BitSet positions = new BitSet();
    int position = 0;
    for (int at = left.nextClearBit(0); at < repeats.length(); at = left.nextClearBit(at + 1)) {
      positions.set(position++, repeats.get(at));
    }
    return new MessageSelection(left, positions);
  }

  /** Returns the selected messages of a log, numbered anew. Closing it closes that cursor. */
  ItemCursor of(ItemCursor log) {
    if (skipped.isEmpty()) {
      return log;
    }
    AtomicLong position = new AtomicLong();
    ItemCursor selected =
        () -> {
          WorkItem item = log.next();
          while (item != null && skipped.get((int) item.index())) {
            item = log.next();
          }
          return item == null ? null : new WorkItem(position.getAndIncrement(), item.body());
        };
    return selected.closing(log::close);
  }
}
