package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.measure.Spread;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A race that was run.
 *
 * @param measure what was measured
 * @param entries the contenders; the first is Gleaner, which the others are compared with
 */
public record Race(Measure measure, List<Entry> entries) {
  /** Whether a goal was reached. */
  public enum Verdict {
    /** It was. */
    REACHED,
    /** It was not. */
    MISSED,
    /** Nobody knows: somebody that it takes did not take part. */
    UNKNOWN
  }

  /** Gleaner, which the others are compared with. */
  Entry base() {
    return entries.get(0);
  }

  /** Splits the race into one race for each kind of work, in their order. */
  List<Race> byWork() {
    return entries.stream()
        .map(Entry::work)
        .distinct()
        .map(
            work ->
                new Race(
                    measure, entries.stream().filter(each -> each.work().equals(work)).toList()))
        .toList();
  }

  /** Those columns that somebody has figures for. */
  List<Column> columns() {
    return Arrays.stream(Column.values())
        .filter(column -> entries.stream().anyMatch(each -> each.spread(column).isPresent()))
        .toList();
  }

  /** Whether a goal is about Gleaner's figure by a peer's. */
  boolean compares(Column column) {
    return entries.stream()
        .flatMap(entry -> entry.goals().stream())
        .anyMatch(goal -> goal.kind().ratio() && goal.column() == column);
  }

  /**
   * Gleaner's figure by a peer's, pair by pair: the repetitions that ran one after the other.
   * Nothing for Gleaner itself.
   */
  Optional<Spread> ratio(Entry peer, Column column) {
    if (peer.equals(base())) {
      return Optional.empty();
    }
    List<Double> ratios = new ArrayList<>();
    List<Sample> own = base().samples();
    for (int i = 0; i < Math.min(own.size(), peer.samples().size()); i++) {
      if (own.get(i).has(column) && peer.samples().get(i).has(column)) {
        ratios.add(own.get(i).figure(column) / peer.samples().get(i).figure(column));
      }
    }
    return ratios.isEmpty() ? Optional.empty() : Optional.of(Spread.of(ratios));
  }

  private Optional<Spread> measured(Entry entry, Goal goal) {
    return goal.kind().ratio() ? ratio(entry, goal.column()) : entry.spread(goal.column());
  }

  /** Whether a goal was reached, by the median. */
  Verdict verdict(Entry entry, Goal goal) {
    return measured(entry, goal)
        .map(spread -> goal.reached(spread.median()) ? Verdict.REACHED : Verdict.MISSED)
        .orElse(Verdict.UNKNOWN);
  }
}
