package io.gleaner.faults.run;

import io.gleaner.faults.check.Takeover;
import io.gleaner.faults.check.Violation;
import io.gleaner.faults.process.ProcFs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The outcome of one run.
 *
 * @param run the run's number in the soak, from 0
 * @param items the number of items of the Job
 * @param attempts the number of handlers that were started
 * @param millis the run's duration
 * @param load the machine's one-minute load average at the end of the run
 * @param faults how often each kind of fault was injected
 * @param exits how often processes exited with each code
 * @param takeovers how long the items of lost workers waited for their next attempt
 * @param folder the evidence, which is kept only if there are violations
 */
public record RunOutcome(
    int run,
    int items,
    int attempts,
    long millis,
    double load,
    Map<String, Integer> faults,
    Map<String, Integer> exits,
    List<Takeover> takeovers,
    List<Violation> violations,
    Path folder) {
  private static final String HARNESS = "The harness itself";

  /** Returns the outcome of a run that could not be judged, because the harness itself failed. */
  public static RunOutcome failed(int run, RuntimeException error, Path folder) {
    return new RunOutcome(
        run,
        0,
        0,
        0,
        ProcFs.load(),
        Map.of(),
        Map.of(),
        List.of(),
        List.of(new Violation(HARNESS, String.valueOf(error))),
        folder);
  }

  /** Returns false if the harness itself failed during the run. */
  public boolean judged() {
    return violations.stream().noneMatch(violation -> violation.invariant().equals(HARNESS));
  }
}
