package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.LongStream;

/** The file with the bodies of the messages that an update or a refresh has given to a Job. */
record StoredList(Path file) {
  /**
   * Finds these messages in the log. Returns nothing if the file is missing or is another log's.
   *
   * @param logged how many messages the log had when the list was made
   * @param preferred the positions to choose among messages with equal bodies
   */
  Optional<MessagePositions> locate(
      MessageLog log, long logged, InputRule rule, BitSet leftOut, BitSet preferred) {
    if (!Spool.hasEnd(file)) {
      return Optional.empty();
    }
    long[] bodies = fingerprints();
    if (bodies.length == logged - leftOut.cardinality()) {
      return Optional.of(MessagePositions.allBut(leftOut));
    }
    FingerprintIndex first = new FingerprintIndex();
    FingerprintIndex others = new FingerprintIndex();
    ItemCursor all = log.firstItems(logged, rule.cleaned());
    for (WorkItem item = all.next(); item != null; item = all.next()) {
      int position = (int) item.index();
      if (!leftOut.get(position)) {
        (preferred.get(position) ? first : others).add(Fingerprint.of(item.body()), position);
      }
    }
    int[] positions = new int[bodies.length + 1];
    positions[bodies.length] = (int) logged;
    // An index returns the last of equal messages first, so going backwards keeps their order.
    for (int index = bodies.length - 1; index >= 0; index--) {
      int found = first.take(bodies[index]);
      positions[index] = found != FingerprintIndex.ABSENT ? found : others.take(bodies[index]);
      if (positions[index] == FingerprintIndex.ABSENT) {
        return Optional.empty();
      }
    }
    return Optional.of(MessagePositions.listing(positions));
  }

  private long[] fingerprints() {
    LongStream.Builder fingerprints = LongStream.builder();
    Spool.peek(
        file,
        body -> {
          fingerprints.add(Fingerprint.of(body));
          return true;
        });
    return fingerprints.build().toArray();
  }
}
