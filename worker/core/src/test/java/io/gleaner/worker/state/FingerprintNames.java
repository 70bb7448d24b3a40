package io.gleaner.worker.state;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Numbers the tokens and items of a state for its fingerprint. A token gets its rank. An item keeps
 * its index, unless items are interchangeable, in which case they are sorted by their progress.
 */
// Fingerprints are never stored, so ordinals are safe.
@SuppressWarnings("EnumOrdinal")
final class FingerprintNames {
  /** The rank of a token that does not occur in the state. */
  static final int NONE = -2;

  private final long[] tokens;
  private final int[] numbers;
  private final int[] order;
  private final boolean sharing;
  private final boolean growing;

  FingerprintNames(Model model, World world) {
    tokens = new Tokens().of(world);
    sharing = model.maxItems != WorkerSettings.UNLIMITED;
    growing = model.setup.leases().maxMillis() > 0;
    int items = (int) model.setup.all();
    int chunks = model.setup.chunk() == 0 ? 0 : items / model.setup.chunk();
    order = new int[items + chunks];
    Arrays.setAll(order, i -> i < items ? i : i - items - chunks);
    numbers = Arrays.copyOf(order, items);
    if (model.setup.alike()) {
      Integer[] sorted = IntStream.range(0, items).boxed().toArray(Integer[]::new);
      long[] keys = new long[items];
      Arrays.setAll(keys, index -> key(world, index));
      Arrays.sort(sorted, Comparator.comparingLong(index -> keys[index]));
      for (int i = 0; i < items; i++) {
        order[i] = sorted[i];
        numbers[order[i]] = i;
      }
    }
  }

  /** Returns true if workers exit after a number of items, so that their counts matter. */
  boolean sharing() {
    return sharing;
  }

  /** Returns whether the age of an attempt matters. */
  boolean growing() {
    return growing;
  }

  /** Returns a sort key that depends on an item's progress, but not on its index. */
  private long key(World world, long index) {
    int fate = world.ledger.done.contains(index) ? 2 : world.ledger.terminal(index) ? 1 : 0;
    int token = token(world.newestToken.getOrDefault(index, 0L));
    int place = world.ready.indexOf(index);
    int held = 0;
    for (ModelWorker worker : world.workers) {
      InFlightItem item = worker.state().items.get(index);
      held += item == null ? 0 : 1 + item.step.ordinal();
    }
    return ((fate * 100L + token + 2) * 100 + place + 1) * 100 + held;
  }

  int token(long token) {
    int rank = Arrays.binarySearch(tokens, token);
    return rank < 0 ? NONE : rank;
  }

  int item(long index) {
    return index >= 0 && index < numbers.length ? numbers[(int) index] : (int) index;
  }

  /**
   * Returns the indexes of the items in the order of their numbers, and then those of the chunks.
   */
  int[] items() {
    return order;
  }
}
