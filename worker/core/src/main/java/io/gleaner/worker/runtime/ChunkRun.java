package io.gleaner.worker.runtime;

import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.worker.state.ChunkPolicy;
import io.gleaner.worker.state.WorkerEvent;
import io.gleaner.worker.state.WorkerEvent.ItemOutcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The record of a granted chunk: which of its items {@link Slots} have taken, and the outcomes that
 * the state machine has not heard of. An item is named by its position in the chunk. {@link
 * ChunkPolicy} makes the decisions. Guarded by the lock of the slots.
 */
final class ChunkRun {
  final Grant grant;
  final List<WorkItem> items;
  final long grantedAt;

  /** No item starts after this time of the worker's clock. */
  long startBy;

  /** The number of slots that work on this chunk. */
  int slots;

  /** The number of items that handlers have been sent ahead. */
  int sentAhead;

  /** True once the running items have been told to stop. */
  boolean stopped;

  /** True if the running items are to continue as single items as soon as that is possible. */
  boolean splitting;

  /** True once the state machine has heard that no further item will start. */
  boolean lingers;

  /** True if an outcome of this chunk holds the slots. */
  boolean holdsSlots;

  private final ChunkPolicy policy;
  private final @Nullable AttemptOutcome[] unreported;
  private final BitSet taken = new BitSet();
  private boolean begun;
  private boolean closed;
  private boolean spread;
  private boolean hasOtherOutcome;
  private long expectedNanos;
  private int finished;
  private long busyNanos;
  private long outputBytes;
  private long reportedAt;
  private long reportedNanos;

  /** Prepares a chunk that has been granted at the given time. */
  ChunkRun(WorkItem chunk, Grant grant, long startBy, ChunkPolicy policy, long now) {
    this.grant = grant;
    this.items = Chunk.unpack(chunk);
    this.startBy = startBy;
    this.policy = policy;
    this.grantedAt = now;
    this.unreported = new AttemptOutcome[items.size()];
  }

  /** Notes the start of the first item, and how long an item is expected to take. */
  void begin(long itemNanos, long now) {
    begun = true;
    expectedNanos = itemNanos;
    reportedAt = now;
  }

  boolean hasBegun() {
    return begun;
  }

  /** Returns whether an item is left to start. */
  boolean hasNext() {
    return !closed && next() < items.size();
  }

  /** Returns the position of the first item that is left. */
  int next() {
    return taken.nextClearBit(0);
  }

  /** Takes the first item that is left, and returns its position. */
  int take() {
    int position = next();
    taken.set(position);
    return position;
  }

  /** Leaves the items that have not been taken to other workers. */
  void close() {
    closed = true;
  }

  /** Returns whether another slot should work on this chunk. */
  boolean wantsSlot() {
    return hasNext() && policy.wantsSlot(progress(), slots);
  }

  /** Makes the chunk use all free slots, and send no more items ahead. */
  void spread() {
    expectedNanos = policy.unknownItemNanos();
    spread = true;
  }

  /** Takes consecutive items from {@link #next} on to send them ahead, and returns their number. */
  int takeAhead() {
    if (spread || !hasNext()) {
      return 0;
    }
    int from = next();
    int end = taken.nextSetBit(from);
    int count = policy.itemsToSendAhead(progress(), sentAhead);
    int to = Math.min(from + count, end < 0 ? items.size() : end);
    taken.set(from, to);
    sentAhead += to - from;
    return to - from;
  }

  /** Returns items that were taken to be sent ahead, and that no handler has. */
  void putBack(int from, int to) {
    taken.clear(from, to);
    sentAhead -= to - from;
  }

  void record(int position, AttemptOutcome outcome, long nanos) {
    unreported[position] = outcome;
    hasOtherOutcome |= !isPlainSuccess(outcome);
    finished++;
    busyNanos += nanos;
    outputBytes += outcome.size();
  }

  boolean isFull() {
    return outputBytes >= ChunkPolicy.MAX_OUTPUT_BYTES;
  }

  /** Returns whether the outcomes so far must be committed without waiting for the other items. */
  boolean mustEnd() {
    return holdsSlots || isFull();
  }

  ChunkPolicy.Progress progress() {
    return new ChunkPolicy.Progress(items.size(), finished, busyNanos, outputBytes, expectedNanos);
  }

  long sinceReport(long now) {
    return now - reportedAt;
  }

  /** Returns whether items have finished since the last report, and none needs its own commit. */
  boolean canReport() {
    return !hasOtherOutcome && busyNanos > reportedNanos;
  }

  /** Reports the items that have succeeded since the last report, or returns null if none has. */
  WorkerEvent.@Nullable ChunkAdvanced advance(long now) {
    List<ItemOutcome> done = takeOutcomes(/* all= */ false);
    reportedAt = now;
    return done.isEmpty() ? null : new WorkerEvent.ChunkAdvanced(grant, done, takeMicros());
  }

  /**
   * Reports the end of the run.
   *
   * @param running the indexes of the items that continue as single items
   * @param runningNanos the time that those items have taken so far
   */
  WorkerEvent.ChunkEnded end(List<Long> running, long runningNanos) {
    long micros = takeMicros() + TimeUnit.NANOSECONDS.toMicros(runningNanos);
    return new WorkerEvent.ChunkEnded(grant, takeOutcomes(/* all= */ true), running, micros);
  }

  private List<ItemOutcome> takeOutcomes(boolean all) {
    List<ItemOutcome> outcomes = new ArrayList<>();
    for (int position = 0; position < unreported.length; position++) {
      AttemptOutcome outcome = unreported[position];
      if (outcome != null && (all || isPlainSuccess(outcome))) {
        outcomes.add(new ItemOutcome(items.get(position), outcome));
        unreported[position] = null;
      }
    }
    return outcomes;
  }

  private long takeMicros() {
    long nanos = busyNanos - reportedNanos;
    reportedNanos = busyNanos;
    return TimeUnit.NANOSECONDS.toMicros(nanos);
  }

  private static boolean isPlainSuccess(AttemptOutcome outcome) {
    return outcome.kind() == AttemptOutcome.Kind.DONE && outcome.found().isEmpty();
  }
}
