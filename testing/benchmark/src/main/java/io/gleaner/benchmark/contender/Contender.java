package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Sample;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One program in one race. A new peer is one of these in {@link Contenders}.
 *
 * @param name its name in the report, with its settings
 * @param missing why it cannot take part; nothing if it can
 * @param turn runs it
 * @param goals what is wanted of it, or of Gleaner beside it; nothing if there is only to see
 * @param most repetitions
 * @param work what it runs, if the race has several kinds of work; otherwise empty
 */
public record Contender(
    String name, Optional<String> missing, Turn turn, List<Goal> goals, int most, String work) {
  /** One repetition. */
  public interface Turn {
    /** Runs and cleans up behind. */
    Sample run() throws Exception;
  }

  /** One without goals. */
  Contender(String name, Optional<String> missing, Turn turn) {
    this(name, missing, turn, List.of(), Integer.MAX_VALUE, "");
  }

  /** One that can always take part. */
  Contender(String name, Turn turn) {
    this(name, Optional.empty(), turn);
  }

  /** The same with one more goal. */
  Contender goal(Column column, Goal.Kind kind, double limit) {
    Goal goal = new Goal(column, kind, limit);
    return new Contender(
        name, missing, turn, Stream.concat(goals.stream(), Stream.of(goal)).toList(), most, work);
  }

  /** The same with so many times a peer's items a second as Gleaner's goal. */
  Contender times(double ratio) {
    return goal(Column.RATE, Goal.Kind.RATIO_AT_LEAST, ratio);
  }

  /** The same, which takes so long that it runs once, however many repetitions there are. */
  Contender once() {
    return new Contender(name, missing, turn, goals, 1, work);
  }

  /** Returns a copy that is compared only with the contenders that run the same work. */
  Contender running(String description) {
    return new Contender(name, missing, turn, goals, most, description);
  }
}
