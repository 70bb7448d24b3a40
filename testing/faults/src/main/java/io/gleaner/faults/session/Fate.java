package io.gleaner.faults.session;

import java.util.Locale;

/** How the items of a session behave. */
public enum Fate {
  /** All items succeed at the first attempt. */
  GOOD,
  /** Some items need a second attempt. */
  FLAKY,
  /** Some items always fail until the user removes the cause. */
  BAD;

  /** Returns the argument that selects this behaviour in the session's command. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
