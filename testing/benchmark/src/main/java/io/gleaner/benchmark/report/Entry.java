package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.Timing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of one contender on one workload.
 *
 * @param timings the time of each repetition, in order
 * @param absent why the contender was skipped or how it failed, or null if it ran
 */
public record Entry(String name, List<Timing> timings, @Nullable String absent) {
  /** Returns true if a run was stopped at its time limit, so that the times are lower bounds. */
  boolean stopped() {
    return timings.stream().anyMatch(Timing::stopped);
  }
}
