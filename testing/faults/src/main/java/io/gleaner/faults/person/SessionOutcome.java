package io.gleaner.faults.person;

import io.gleaner.faults.check.Violation;
import io.gleaner.faults.session.Act;
import io.gleaner.faults.session.Plan;
import java.nio.file.Path;
import java.util.List;

/**
 * The outcome of one session.
 *
 * @param number the session's number in the soak, from 0
 * @param plan what the user intended to do
 * @param acts the lines that were typed
 * @param millis the session's duration
 * @param folder the evidence, which is kept only if there are violations
 */
public record SessionOutcome(
    int number, Plan plan, List<Act> acts, long millis, List<Violation> violations, Path folder) {}
