package io.gleaner.worker.state;

/**
 * The decisions about a running chunk, as pure functions. All their times are fractions of one
 * limit. The package's documentation explains them.
 *
 * @param limitMillis the longest time for which a chunk waits for a slot, and its finished items
 *     for a commit
 */
public record ChunkPolicy(long limitMillis) {
  /**
   * A chunk ends when its output reaches this many bytes. The output is one value in Redis, which
   * disconnects a subscriber that has 32 MB pending.
   */
  public static final long MAX_OUTPUT_BYTES = 4 << 20;

  /** The most items that a handler is sent ahead of the one that it runs. */
  private static final int MAX_SENT_AHEAD = 255;

  /** The expected duration of an item counts as much as this many measured ones. */
  private static final int WEIGHT_OF_EXPECTATION = 16;

  /** What a review does with a chunk. */
  public enum Verdict {
    CONTINUE,
    /** Items are slower than expected. None is sent ahead any more, and all free slots help. */
    SPREAD,
    /** The chunk starts no more items, and the running ones continue as single items. */
    SPLIT
  }

  /**
   * What a chunk's finished items have taken.
   *
   * @param expectedNanos the duration of an item that was expected when the chunk began
   */
  public record Progress(
      int size, int finished, long busyNanos, long outputBytes, long expectedNanos) {
    /** Returns the mean duration of the finished items, or 0 if there is none. */
    public long meanNanos() {
      return busyNanos / Math.max(1, finished);
    }
  }

  /**
   * What a review sees of a chunk that has begun.
   *
   * @param oldestItemNanos for how long the oldest of its running items has run
   * @param sinceReportNanos the time since its finished items were last reported
   * @param canReport whether items have finished since then, and none needs a commit of its own
   * @param hasItemsLeft whether another slot could be given one of its items
   * @param isTiedToHandler whether a handler has items that it cannot give back
   */
  public record Review(
      Progress progress,
      long oldestItemNanos,
      long sinceReportNanos,
      boolean canReport,
      boolean hasItemsLeft,
      boolean isTiedToHandler,
      boolean hasIdleSlot) {}

  /** Decides whether a chunk that has begun goes on. */
  public Verdict review(Review chunk) {
    boolean lags = chunk.oldestItemNanos() >= slowItemNanos();
    boolean isWorthAReport = chunk.canReport() && chunk.progress().meanNanos() <= slowItemNanos();
    boolean shouldSplit =
        chunk.oldestItemNanos() >= longItemNanos()
            || (lags && !chunk.hasItemsLeft() && chunk.hasIdleSlot())
            || (isReportDue(chunk.sinceReportNanos()) && !isWorthAReport);
    if (!shouldSplit) {
      return lags ? Verdict.SPREAD : Verdict.CONTINUE;
    }
    // A split would have to wait for the handler, so the other slots first run what is left.
    return chunk.isTiedToHandler() && chunk.hasItemsLeft() ? Verdict.SPREAD : Verdict.SPLIT;
  }

  /** Returns whether a chunk that has found no slot in this time is left to other workers. */
  public boolean hasWaitedTooLong(long sinceGrantNanos) {
    return sinceGrantNanos >= limitNanos();
  }

  /** Returns whether a chunk's finished items are to be committed as a part. */
  public boolean isReportDue(long sinceReportNanos) {
    return sinceReportNanos >= reportIntervalNanos();
  }

  /** Returns whether a chunk has run for so long that no other is prefetched behind it. */
  public boolean isLong(long sinceGrantNanos) {
    return sinceGrantNanos >= longChunkNanos();
  }

  /**
   * Returns whether one more slot should work on a chunk. Tiny items get only a few slots, because
   * more threads would hinder each other.
   */
  public boolean wantsSlot(Progress chunk, int slots) {
    long itemNanos =
        (chunk.expectedNanos() * WEIGHT_OF_EXPECTATION + chunk.busyNanos())
            / (WEIGHT_OF_EXPECTATION + chunk.finished());
    return slots == 0 || slots * workPerSlotNanos() < itemNanos * chunk.size();
  }

  /**
   * Returns how many items a handler may be sent ahead. Unless items are known to be tiny, the
   * number grows with that of the finished ones.
   *
   * @param sentAhead how many items of the chunk other slots have been sent ahead
   */
  public int itemsToSendAhead(Progress chunk, int sentAhead) {
    boolean isTiny =
        chunk.finished() > 0 && chunk.expectedNanos() * chunk.size() < tinyChunkNanos();
    long count = isTiny ? MAX_SENT_AHEAD : Math.min(chunk.finished() + 1, MAX_SENT_AHEAD);
    count = Math.min(count, workSentAheadNanos() / Math.max(1, chunk.meanNanos()));
    if (chunk.outputBytes() > 0) {
      // A handler that cannot give items back is killed if it has any when the chunk is full.
      long room = MAX_OUTPUT_BYTES / 2 - chunk.outputBytes();
      count = Math.min(count, room * chunk.finished() / chunk.outputBytes() - sentAhead);
    }
    return (int) Math.max(0, count);
  }

  /** Returns the duration to expect of an item if nothing is known. It makes all slots help. */
  public long unknownItemNanos() {
    return limitNanos();
  }

  long reviewIntervalMillis() {
    return Math.max(1, limitMillis / 8);
  }

  private long limitNanos() {
    return limitMillis * Prefetch.NANOS_PER_MILLI;
  }

  private long reportIntervalNanos() {
    return limitNanos() / 2;
  }

  private long longChunkNanos() {
    return limitNanos() / 2;
  }

  /** An item that has run this long gets its own lease and count of attempts. */
  private long longItemNanos() {
    return limitNanos() / 2;
  }

  /** For items of this duration, a lease each costs little. */
  private long slowItemNanos() {
    return limitNanos() / 8;
  }

  /** A chunk that one slot finishes within this time consists of tiny items. */
  private long tinyChunkNanos() {
    return limitNanos() / 16;
  }

  /** The most work that a handler is sent ahead. */
  private long workSentAheadNanos() {
    return limitNanos() / 32;
  }

  /** A chunk gets one more slot for each such amount of work. */
  private long workPerSlotNanos() {
    return limitNanos() / 64;
  }
}
