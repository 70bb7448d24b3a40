package io.gleaner.coordinator.store;

import java.util.BitSet;
import java.util.function.LongPredicate;

/**
 * Knows which items have a result in a {@link ResultLog}, by their indexes there. Not thread-safe.
 */
final class LoggedItems {
  private final EarlierResults earlier;

  /** For each item whose newest result is a failure, the offset of that result's line. */
  private final ItemOffsets failures = new ItemOffsets();

  private final BitSet putBack = new BitSet();
  private final BitSet done = new BitSet();

  /** The items whose newest result has lost the file with its large output. */
  private final BitSet withoutOutput = new BitSet();

  private long highest = -1;

  LoggedItems(EarlierResults earlier) {
    this.earlier = earlier;
  }

  /**
   * Records a line, and returns the offset of a failure that is now superseded, if there is one.
   */
  long add(long offset, String status, long index) {
    int bit = Math.toIntExact(index);
    highest = Math.max(highest, index);
    putBack.clear(bit);
    withoutOutput.clear(bit);
    done.set(bit, status.equals("done"));
    long failure = status.equals("failed") ? offset : ItemOffsets.NONE;
    // Every failure from an earlier list was retried by the update, so it is superseded.
    return earlier.numbering().isInLedger(index) ? failures.put(index, failure) : failure;
  }

  /** Forgets a line that has turned out to be damaged. */
  void remove(long offset, ResultLine line) {
    if (line.status().equals("done")) {
      done.clear(Math.toIntExact(line.index()));
    } else if (failures.get(line.index()) == offset) {
      failures.put(line.index(), ItemOffsets.NONE);
    }
  }

  void loseOutput(long index) {
    withoutOutput.set(Math.toIntExact(index));
  }

  boolean hasLostOutput(long index) {
    return withoutOutput.get(Math.toIntExact(index));
  }

  boolean isDone(long index) {
    return done.get(Math.toIntExact(index));
  }

  /** Returns the offset of an item's newest result if that is a failure. */
  long failureOf(long index) {
    return failures.get(index);
  }

  /** Returns whether the failure at an offset is its item's current result. */
  boolean isCurrentFailure(long index, long offset) {
    return failures.get(index) == offset && !putBack.get(Math.toIntExact(index));
  }

  /** See {@link ResultLog#lacking}. */
  BitSet lacking(BitSet ended, BitSet failed) {
    BitSet lacking = (BitSet) ended.clone();
    lacking.andNot(done);
    failed.stream()
        .filter(index -> failures.get(index) != ItemOffsets.NONE && !putBack.get(index))
        .forEach(lacking::clear);
    withoutOutput.stream().filter(ended::get).forEach(lacking::set);
    return lacking;
  }

  /** Returns the highest index of any line, or -1. */
  long highest() {
    return highest;
  }

  long doneCount() {
    return done.cardinality();
  }

  boolean hasFailures() {
    return !failures.isEmpty();
  }

  void putBack(LongPredicate items) {
    failures.forEach(index -> putBack.set(Math.toIntExact(index), items.test(index)));
  }
}
