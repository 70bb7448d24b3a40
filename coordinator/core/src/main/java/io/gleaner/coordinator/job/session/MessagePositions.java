package io.gleaner.coordinator.job.session;

import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSnapshot;
import java.util.Arrays;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Translates between the indexes of a Job's items and the positions of their messages in the log.
 * Each round indexes its items anew, while a position never changes, so users name a message by its
 * position plus 1. Both count from 0. Immutable.
 *
 * <p>The translation is a note on the Job, which is written before its first item is published. It
 * consists of runs of consecutive positions, the last of which has no end.
 *
 * <p>The note is named {@code messages/positions}, and each run begins with a pair {@code
 * INDEX:POSITION}.
 */
public final class MessagePositions {
  /** The value for a list, and for a round that release 0.7.0 began: a position is an index. */
  public static final MessagePositions NONE = new MessagePositions(new int[] {0}, new int[] {0});

  /** The value for a Job that has just been created, and has neither its note nor an item. */
  private static final MessagePositions PENDING = new MessagePositions(new int[0], new int[0]);

  private static final String NOTE = "messages/positions";

  private final int[] firstIndexes;
  private final int[] firstPositions;

  private MessagePositions(int[] firstIndexes, int[] firstPositions) {
    this.firstIndexes = firstIndexes;
    this.firstPositions = firstPositions;
  }

  /** Creates a translation from the positions of the first items. Those of later ones follow on. */
  public static MessagePositions listing(int[] positions) {
    int[] starts =
        IntStream.range(0, positions.length)
            .filter(at -> at == 0 || positions[at] != positions[at - 1] + 1)
            .toArray();
    return new MessagePositions(starts, Arrays.stream(starts).map(at -> positions[at]).toArray());
  }

  /** Creates the translation for a Job that has all messages except these, in their order. */
  public static MessagePositions allBut(BitSet leftOut) {
    return listing(
        IntStream.rangeClosed(0, leftOut.length()).filter(at -> !leftOut.get(at)).toArray());
  }

  /** Reads the translation of a Job whose summary has been read before. */
  public static CompletionStage<MessagePositions> read(ByteStreams streams, JobSnapshot job) {
    if (!JobParameters.takesMessages(job.spec())) {
      return CompletableFuture.completedFuture(NONE);
    }
    boolean isNew = job.filled() == 0 && job.total() < 0 && !job.ended();
    return streams
        .readNote(NOTE)
        .thenApply(note -> !note.isEmpty() ? parse(note) : isNew ? PENDING : NONE);
  }

  private static MessagePositions parse(String note) {
    int[] numbers = Arrays.stream(note.split("[ :]")).mapToInt(Integer::parseInt).toArray();
    return new MessagePositions(
        IntStream.range(0, numbers.length / 2).map(run -> numbers[2 * run]).toArray(),
        IntStream.range(0, numbers.length / 2).map(run -> numbers[2 * run + 1]).toArray());
  }

  /** Stores this as the translation of a Job. */
  public CompletionStage<ByteStreams.State> storeIn(ByteStreams streams) {
    return streams.writeNote(
        NOTE,
        IntStream.range(0, firstIndexes.length)
            .mapToObj(run -> firstIndexes[run] + ":" + firstPositions[run])
            .collect(Collectors.joining(" ")));
  }

  /** Returns whether the Job's translation has yet to be stored. */
  public boolean isPending() {
    return this == PENDING;
  }

  /** Returns whether the positions are those of the log, and not merely the indexes. */
  public boolean areLogged() {
    return this != NONE;
  }

  /** Returns the position of the item with this index. */
  public long positionOf(long index) {
    int found = Arrays.binarySearch(firstIndexes, (int) Math.min(index, Integer.MAX_VALUE));
    int run = found >= 0 ? found : -found - 2;
    return run < 0 ? index : firstPositions[run] + index - firstIndexes[run];
  }

  /** Returns the positions of the items with these indexes. */
  public BitSet positionsOf(BitSet indexes) {
    BitSet positions = new BitSet();
    indexes.stream().forEach(index -> positions.set(Math.toIntExact(positionOf(index))));
    return positions;
  }

  /**
   * Returns the index for a position, or nothing if the Job leaves that message out. A position
   * after all of the Job's messages has an index that no item has yet.
   */
  public OptionalLong indexOf(long position) {
    for (int run = 0; run < firstIndexes.length; run++) {
      long index = position - firstPositions[run] + firstIndexes[run];
      if (index >= firstIndexes[run]
          && (run == firstIndexes.length - 1 || index < firstIndexes[run + 1])) {
        return OptionalLong.of(index);
      }
    }
    return OptionalLong.empty();
  }
}
