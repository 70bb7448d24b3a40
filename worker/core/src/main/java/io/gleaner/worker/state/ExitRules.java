package io.gleaner.worker.state;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.retry.FailureAction;
import io.gleaner.retry.FailurePolicy;

/**
 * Applies a Job's exit code rules (--on-exit) to a failed attempt. They do not apply to permanent
 * failures, to failures of Gleaner's own work, or to an attempt that ran out of time without saving
 * a checkpoint. A Java handler can also ask to wait without a rule.
 */
public final class ExitRules {
  private ExitRules() {}

  /** Returns the outcome as it is committed. It has a pause only if its item is to wait. */
  static AttemptOutcome apply(FailurePolicy rules, AttemptOutcome outcome) {
    FailureAction action = actionFor(rules, outcome);
    if (action == FailureAction.COUNT) {
      return outcome;
    }
    long pause =
        outcome.pauseMillis() > 0 ? outcome.pauseMillis() : rules.pauseMillis(outcome.exitCode());
    return outcome
        .as(AttemptOutcome.Kind.of(action))
        .pausing(action == FailureAction.WAIT ? pause : 0);
  }

  /** Returns whether the commit of a handler's outcome may pause or fail the whole Job. */
  public static boolean stopsOtherItems(FailurePolicy rules, AttemptOutcome outcome) {
    return actionFor(rules, outcome).stopsOtherItems();
  }

  private static FailureAction actionFor(FailurePolicy rules, AttemptOutcome outcome) {
    if (outcome.kind() == AttemptOutcome.Kind.IGNORED && outcome.pauseMillis() > 0) {
      return FailureAction.WAIT;
    }
    boolean applies =
        outcome.kind() == AttemptOutcome.Kind.FAILED
            && outcome.checkpoint() != AttemptOutcome.Checkpoint.STUCK;
    return applies ? rules.of(outcome.exitCode()) : FailureAction.COUNT;
  }
}
