package io.gleaner.faults.cli;

import io.gleaner.faults.check.Violation;
import io.gleaner.faults.run.RunOutcome;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Formats the progress line that the soak prints after each run. */
final class RunLine {
  private RunLine() {}

  static String of(RunOutcome outcome) {
    int faults = outcome.faults().values().stream().mapToInt(Integer::intValue).sum();
    return with(
        String.format(
            Locale.ROOT,
            "run %d: %d items, %d attempts, %d faults, %.1f s, exits %s, violations: %d",
            outcome.run(),
            outcome.items(),
            outcome.attempts(),
            faults,
            outcome.millis() / 1000.0,
            outcome.exits(),
            outcome.violations().size()),
        outcome.violations(),
        outcome.folder());
  }

  /** Returns the summary, followed by any violations and the folder that has their evidence. */
  static String with(String seen, List<Violation> violations, Path evidence) {
    StringBuilder text = new StringBuilder(seen);
    for (Violation violation : violations) {
      text.append("\n  ").append(violation.invariant()).append(": ").append(violation.sentence());
    }
    if (!violations.isEmpty()) {
      text.append("\n  evidence: ").append(evidence);
    }
    return text.toString();
  }
}
