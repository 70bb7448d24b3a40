package io.gleaner.coordinator.plan;

import java.util.BitSet;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * What {@link Planner} has decided for each position of a list. Records are given by their place in
 * its list of them.
 */
public final class Plan {
  /** Stands for no record. */
  public static final int NONE = -1;

  private final List<Decision> decisions;
  private final int[] records;
  private final BitSet used;
  private final int departed;
  private final int returned;

  Plan(List<Decision> decisions, int[] records, BitSet used, int departed, int returned) {
    this.decisions = decisions;
    this.records = records;
    this.used = used;
    this.departed = departed;
    this.returned = returned;
  }

  /** Returns a copy in which a function of the position and the decision has decided anew. */
  Plan with(BiFunction<Integer, Decision, Decision> change) {
    return new Plan(
        IntStream.range(0, size()).mapToObj(at -> change.apply(at, at(at))).toList(),
        records,
        used,
        departed,
        returned);
  }

  /** Returns the length of the list. */
  public int size() {
    return decisions.size();
  }

  /** Returns the decision for the item at a position, from 0. */
  public Decision at(int position) {
    return decisions.get(position);
  }

  /** Returns the record with which an item was compared, or {@link #NONE} for a new item. */
  public int recordOf(int position) {
    return records[position];
  }

  /**
   * Returns whether a record is that of no item of the list, so that it is kept for one that may
   * return.
   */
  public boolean isGone(int record) {
    return !used.get(record);
  }

  /** Returns how many done items of the previous list are not in this one, not even edited. */
  public int departed() {
    return departed;
  }

  /**
   * Returns how many items have returned to the list and keep their old result. Such an item was
   * done, was missing from the previous list, and is in this list again.
   */
  public int returned() {
    return returned;
  }

  /** Returns the positions of the items with certain decisions, in ascending order. */
  public IntStream positions(Predicate<Decision> wanted) {
    return IntStream.range(0, size()).filter(position -> wanted.test(at(position)));
  }

  /** Returns how many items have certain decisions. */
  public long count(Predicate<Decision> wanted) {
    return positions(wanted).count();
  }
}
