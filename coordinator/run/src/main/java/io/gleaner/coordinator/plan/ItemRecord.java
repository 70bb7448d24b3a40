package io.gleaner.coordinator.plan;

import java.util.function.LongUnaryOperator;

/**
 * What a Job knows about an item that has ended.
 *
 * @param index the item's index in the log of results
 * @param startedAt when its last attempt began, in milliseconds since the epoch
 * @param inputs returns the version that an input had before the attempt, by the fingerprint of its
 *     name, or {@link #UNKNOWN}
 * @param output the version of the output that the item wrote, or one of this record's constants
 */
public record ItemRecord(
    int index,
    Identity identity,
    Standing standing,
    long startedAt,
    LongUnaryOperator inputs,
    long output) {
  /** The version of a file was not recorded, as by an earlier release. */
  public static final long UNKNOWN = 0;

  /** The item did not write its output, for example because a worker skipped it. */
  public static final long NOT_WRITTEN = 1;

  /** Another item has since written to the same output. */
  public static final long OVERWRITTEN = 2;

  /** The file that held the item's standard output is gone. */
  public static final long RESULT_LOST = 3;

  /**
   * How an item has ended, and whether it was in the previous list. Records are matched in this
   * order.
   */
  public enum Standing {
    DONE,
    FAILED,
    /** The item is done, but has left the list. */
    GONE,
    /**
     * The item has failed without starting, which says nothing against an earlier result of the
     * same work.
     */
    NEVER_STARTED;

    boolean isFailure() {
      return this == FAILED || this == NEVER_STARTED;
    }
  }
}
