package io.gleaner.item;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Many short items in one message. Where a chunk begins and ends follows from its items' indexes
 * alone: chunk n holds those from {@code n × size} on, all of them. Wherever an item goes by its
 * index, a chunk goes by {@code −1 − n}: no item has an index below 0.
 */
public final class Chunk {
  /** How many items a chunk has at most; any size is a multiple of 8, for the ledger's bitmap. */
  public static final int SIZE = 512;

  /** Where a program is started for each item: so many end within a chunk's time up to 30 ms. */
  public static final int OF_COMMANDS = 32;

  private Chunk() {}

  /** Whether an index is a chunk's. */
  public static boolean is(long index) {
    return index < 0;
  }

  /** The index of the chunk that an item lies in. */
  public static long of(long item, int size) {
    return -1 - item / size;
  }

  /** The index of a chunk's first item. */
  public static long first(long chunk, int size) {
    return (-1 - chunk) * size;
  }

  /** Packs all items of a chunk in order, each behind its length; one alone stays as it is. */
  public static WorkItem pack(List<WorkItem> items) {
    if (items.size() == 1) {
      return items.get(0);
    }
    int bytes = items.stream().mapToInt(item -> Integer.BYTES + item.body().size()).sum();
    ByteBuffer body = ByteBuffer.allocate(bytes);
    items.forEach(item -> body.putInt(item.body().size()).put(item.body().array()));
    return new WorkItem(of(items.get(0).index(), items.size()), Bytes.wrap(body.array()));
  }

  /** The items that were packed. */
  public static List<WorkItem> unpack(WorkItem chunk) {
    ByteBuffer in = ByteBuffer.wrap(chunk.body().array());
    List<Bytes> bodies = new ArrayList<>();
    while (in.hasRemaining()) {
      byte[] body = new byte[in.getInt()];
      in.get(body);
      bodies.add(Bytes.wrap(body));
    }
    return WorkItem.from(first(chunk.index(), bodies.size()), bodies);
  }
}
