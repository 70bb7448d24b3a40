package io.gleaner.coordinator.plan;

import io.gleaner.coordinator.plan.ItemRecord.Standing;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Pairs the items of a list with records, one to one. Each step considers only what is still
 * unpaired.
 */
final class Matching {
  private final List<ItemRecord> records;
  private final List<Identity> list;
  private final int[] recordsByPosition;
  private final BitSet pairedRecords = new BitSet();
  private final BitSet pairedItems = new BitSet();
  private final BitSet withheld = new BitSet();

  Matching(List<ItemRecord> records, List<Identity> list) {
    this.records = records;
    this.list = list;
    this.recordsByPosition = new int[list.size()];
    Arrays.fill(recordsByPosition, Plan.NONE);
  }

  /** Takes some steps without certain records, and then again with them if there are any. */
  void pairLast(Predicate<ItemRecord> last, Runnable steps) {
    IntStream.range(0, records.size())
        .filter(at -> last.test(records.get(at)))
        .forEach(withheld::set);
    steps.run();
    if (!withheld.isEmpty()) {
      withheld.clear();
      steps.run();
    }
  }

  /**
   * Pairs the done items that are where they were, so that equal rows do not swap their results.
   */
  void pairUnmoved() {
    for (int at = 0; at < records.size(); at++) {
      ItemRecord record = records.get(at);
      if (record.standing() == Standing.DONE
          && !withheld.get(at)
          && !pairedItems.get(record.index())
          && record.index() < list.size()
          && list.get(record.index()).whole() == record.identity().whole()) {
        link(record.index(), at);
      }
    }
  }

  /**
   * Pairs items and records with an equal fingerprint other than 0. Of those that are gone, the
   * newest is taken first.
   */
  void pair(Standing standing, ToLongFunction<Identity> fingerprint) {
    if (pairedItems.cardinality() == list.size()) {
      return;
    }
    int[] free = unpairedRecords(standing).toArray();
    FingerprintIndex candidates = new FingerprintIndex();
    for (int i = 0; i < free.length; i++) {
      int at = free[standing == Standing.GONE ? i : free.length - 1 - i];
      candidates.add(fingerprint.applyAsLong(records.get(at).identity()), at);
    }
    for (int position = pairedItems.nextClearBit(0);
        free.length > 0 && position < list.size();
        position = pairedItems.nextClearBit(position + 1)) {
      long wanted = fingerprint.applyAsLong(list.get(position));
      link(position, wanted == 0 ? Plan.NONE : candidates.take(wanted));
    }
  }

  /** Pairs by a name that only one item has, and only one of these records, paired or not. */
  void pairUniqueNames(Set<Standing> standings) {
    FingerprintIndex items = new FingerprintIndex();
    for (int position = 0; position < list.size(); position++) {
      items.add(list.get(position).name(), position);
    }
    FingerprintIndex candidates = new FingerprintIndex();
    for (int at = 0; at < records.size(); at++) {
      ItemRecord record = records.get(at);
      if (standings.contains(record.standing())) {
        candidates.add(record.identity().name(), at);
      }
    }
    for (int position = pairedItems.nextClearBit(0);
        position < list.size();
        position = pairedItems.nextClearBit(position + 1)) {
      long name = list.get(position).name();
      if (items.hasOnce(name) && candidates.hasOnce(name)) {
        link(position, candidates.take(name));
      }
    }
  }

  private void link(int position, int record) {
    if (record != Plan.NONE && !pairedRecords.get(record)) {
      recordsByPosition[position] = record;
      pairedItems.set(position);
      pairedRecords.set(record);
    }
  }

  private IntStream unpairedRecords(Standing standing) {
    return IntStream.range(0, records.size())
        .filter(at -> !pairedRecords.get(at) && !withheld.get(at))
        .filter(at -> records.get(at).standing() == standing);
  }

  int unpaired(Standing standing) {
    return (int) unpairedRecords(standing).count();
  }

  BitSet pairedRecords() {
    return (BitSet) pairedRecords.clone();
  }

  int[] recordsByPosition() {
    return recordsByPosition;
  }
}
