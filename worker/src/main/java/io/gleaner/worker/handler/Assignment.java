package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.util.List;
import java.util.function.Supplier;

/**
 * One attempt at one item, as a handler gets it. Attempts and slots are counted from 1.
 *
 * @param ahead hands out some of those that follow in this slot, if any. The handler may begin
 *     them: while it {@link Handler#isAhead} each is started in its turn, unless {@link
 *     Handler#takeBack} is called
 */
public record Assignment(
    String job,
    long index,
    int attempt,
    long token,
    int slot,
    Bytes item,
    Supplier<List<Assignment>> ahead) {
  /** Refuses numbers below their first. */
  public Assignment {
    if (index < 0 || attempt < 1 || slot < 1) {
      throw new IllegalArgumentException(
          "index " + index + ", attempt " + attempt + ", slot " + slot);
    }
  }

  /** The item with its index. */
  public WorkItem workItem() {
    return new WorkItem(index, item);
  }
}
