package io.gleaner.coordinator.store;

import io.gleaner.ledger.ItemResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the results in a log one at a time, while the log may still grow. It skips failures that a
 * retry has superseded. Results that wait for their turn stay on disk. Not thread-safe.
 */
public final class ResultCursor {
  private static final int BATCH_BYTES = 256 * 1024;

  private final ResultLog log;
  private final boolean inInputOrder;
  private final Deque<ResultLog.Entry> batch = new ArrayDeque<>();

  /** The offsets of the results that wait for an item with a lower index. */
  private final ItemOffsets waiting = new ItemOffsets();

  private long offset;
  private long nextIndex;

  /**
   * Starts at the beginning of the log, in the order of the input or in the order of completion.
   */
  public ResultCursor(ResultLog log, boolean inInputOrder) {
    this.log = log;
    this.inInputOrder = inInputOrder;
  }

  /**
   * Returns the next result, or null if there is none yet.
   *
   * @param finished whether the log is complete, so that items without a result are not waited for
   */
  public @Nullable ItemResult next(boolean finished) {
    while (true) {
      long held = waiting.put(nextIndex, ItemOffsets.NONE);
      if (held != ItemOffsets.NONE) {
        List<ResultLog.Entry> one = new ArrayList<>();
        log.readSome(held, 1, one::add);
        batch.addFirst(one.get(0));
      } else if (batch.isEmpty()) {
        offset = log.readSome(offset, BATCH_BYTES, batch::add);
      }
      ResultLog.Entry entry = batch.poll();
      if (entry == null) {
        if (!finished || waiting.isEmpty()) {
          return null;
        }
        nextIndex++;
      } else if (log.isNewest(entry)) {
        long index = entry.outcome().index();
        if (!inInputOrder || index <= nextIndex) {
          nextIndex = Math.max(nextIndex, index + 1);
          return entry.outcome();
        }
        waiting.put(index, entry.offset());
      }
    }
  }
}
