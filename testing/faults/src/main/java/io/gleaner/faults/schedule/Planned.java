package io.gleaner.faults.schedule;

/**
 * One fault in a schedule.
 *
 * @param kind an index into the list of kinds of fault
 * @param gapMillis the pause before the fault
 * @param where the fault's duration, from the shortest (0) to the longest (1) of its kind
 * @param overlapping whether the next fault may start before this one has healed
 * @param seed determines the fault's target
 */
public record Planned(int kind, long gapMillis, double where, boolean overlapping, long seed) {
  /** Returns this fault with a longer pause before it, and with no overlap. */
  public Planned spacedBy(long millis) {
    return new Planned(kind, gapMillis + millis, where, /* overlapping= */ false, seed);
  }
}
