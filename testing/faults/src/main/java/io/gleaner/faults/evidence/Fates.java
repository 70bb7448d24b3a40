package io.gleaner.faults.evidence;

import java.util.Set;

/**
 * The expected outcome of items whose handlers always fail.
 *
 * @param doomed the indexes of those items
 * @param tolerated whether the Job tolerates that many failed items
 * @param retried whether the handlers are repaired during the run, and the items retried
 */
public record Fates(Set<Integer> doomed, boolean tolerated, boolean retried) {
  /** The expectation that every item succeeds in the end. */
  public static final Fates NONE = new Fates(Set.of(), false, false);

  public Fates {
    doomed = Set.copyOf(doomed);
  }

  /** Returns the dead letters that must remain at the end. */
  public Set<Integer> dead() {
    return retried ? Set.of() : doomed;
  }

  /** Returns true if the Job must end as failed. */
  public boolean fails() {
    return !dead().isEmpty() && !tolerated;
  }

  /** Returns true if the Job may fail before a retry reopens it. */
  public boolean failsForATime() {
    return retried && !doomed.isEmpty() && !tolerated;
  }

  /** Returns the phase that the ledger must have at the end. */
  public String phase() {
    return fails() ? "FAILED" : "COMPLETE";
  }

  /** Returns the exit code with which every process must finally end. */
  public int exitCode() {
    return fails() ? 3 : 0;
  }
}
