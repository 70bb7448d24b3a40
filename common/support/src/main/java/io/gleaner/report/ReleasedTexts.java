package io.gleaner.report;

import io.gleaner.ledger.FailedAttempt;

/**
 * Reads meaning from the errors of attempts, which Jobs store as plain text. Those texts cannot
 * change, and no other class may interpret them.
 */
public final class ReleasedTexts {
  /** How the stored error of an attempt that was stopped by its timeout begins. */
  public static final String TIMED_OUT = "timed out";

  /** What the stored error of an attempt that died of a signal contains. */
  public static final String KILLED_BY_SIGNAL = "killed by signal";

  private ReleasedTexts() {}

  public static boolean hasTimedOut(String storedError) {
    return storedError.startsWith(TIMED_OUT);
  }

  public static boolean wasKilledBySignal(String storedError) {
    return storedError.contains(KILLED_BY_SIGNAL);
  }

  public static boolean wasLost(String storedError) {
    return storedError.startsWith(FailedAttempt.LOST);
  }

  public static boolean wasOutrun(String storedError) {
    return storedError.equals(FailedAttempt.OUTRUN);
  }

  public static boolean ranOutOfMemory(String storedError) {
    return storedError.startsWith(FailedAttempt.OUT_OF_MEMORY);
  }

  /** Returns the reason that the ledger has stored for one attempt, as it reads for several. */
  public static String inPlural(String storedReason) {
    return storedReason.replaceAll("\\bits\\b", "their");
  }
}
