package io.gleaner.coordinator.plan;

import java.util.function.LongConsumer;

/**
 * Maps each fingerprint to a stack of numbers, without an object for each, so that millions fit in
 * a small heap.
 */
public final class FingerprintIndex {
  /** The result for a fingerprint that has no number. */
  public static final int ABSENT = Plan.NONE;

  private long[] keys = new long[16];

  /** For each slot: 0 if it is free, -1 if its stack is empty, or else its top entry plus 1. */
  private int[] tops = new int[keys.length];

  /**
   * Each entry has a number in its upper half, and the top of the stack below it in the lower one.
   */
  private final LongColumn entries = new LongColumn();

  private int entryCount;
  private int keyCount;

  /** Puts a number on top of a fingerprint's stack. */
  public void add(long key, int number) {
    if (keyCount >= keys.length / 4 * 3) {
      grow();
    }
    int slot = slotOf(key);
    if (tops[slot] == 0) {
      keys[slot] = key;
      tops[slot] = -1;
      keyCount++;
    }
    entries.set(entryCount, (long) number << Integer.SIZE | Integer.toUnsignedLong(tops[slot]));
    tops[slot] = ++entryCount;
  }

  /** Returns the number on top of a fingerprint's stack, or {@link #ABSENT}. */
  public int peek(long key) {
    int top = tops[slotOf(key)];
    return top <= 0 ? ABSENT : (int) (entries.get(top - 1) >> Integer.SIZE);
  }

  /** Removes and returns the number that {@link #peek} returns. */
  public int take(long key) {
    int number = peek(key);
    if (number != ABSENT) {
      int slot = slotOf(key);
      tops[slot] = (int) entries.get(tops[slot] - 1);
    }
    return number;
  }

  boolean hasOnce(long key) {
    int top = tops[slotOf(key)];
    return top > 0 && (int) entries.get(top - 1) < 0;
  }

  /** Passes each fingerprint that was ever added to the consumer. */
  public void forEachKey(LongConsumer consumer) {
    for (int slot = 0; slot < keys.length; slot++) {
      if (tops[slot] != 0) {
        consumer.accept(keys[slot]);
      }
    }
  }

  private int slotOf(long key) {
    int slot = (int) key & (keys.length - 1);
    while (tops[slot] != 0 && keys[slot] != key) {
      slot = (slot + 1) & (keys.length - 1);
    }
    return slot;
  }

  private void grow() {
    long[] oldKeys = keys;
    int[] oldTops = tops;
    keys = new long[2 * oldKeys.length];
    tops = new int[keys.length];
    for (int old = 0; old < oldKeys.length; old++) {
      if (oldTops[old] != 0) {
        int slot = slotOf(oldKeys[old]);
        keys[slot] = oldKeys[old];
        tops[slot] = oldTops[old];
      }
    }
  }
}
