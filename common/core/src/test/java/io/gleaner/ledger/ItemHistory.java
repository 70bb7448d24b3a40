package io.gleaner.ledger;

import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * The record of an unfinished item's earlier attempts. It is deleted when the item becomes
 * terminal.
 *
 * @param attempts how many attempts count towards the limit
 * @param notBefore when the item may be granted again, in milliseconds on the ledger's clock
 * @param releases how many times in a row the item was released unfinished
 * @param suspicion how strongly the item is suspected of killing workers
 * @param error the last attempt's error, or empty if there was none
 * @param token the newest token of the item's ended leases; the holder of an older token must not
 *     regain its lease after a restart
 * @param failures the last attempts that failed or were lost, at most {@value #MOST_FAILURES}
 */
public record ItemHistory(
    int attempts,
    long notBefore,
    int releases,
    Suspicion suspicion,
    String error,
    long token,
    PVector<FailedAttempt> failures) {
  /**
   * The levels of suspicion, from the weakest to the strongest. The ledger stores their ordinals.
   */
  public enum Suspicion {
    NONE,
    /**
     * The item was lost in a batch or while other items ran, so it is never granted in a batch
     * again.
     */
    SUSPECT,
    /** The item is granted only to a worker that runs nothing else. */
    ISOLATED,
    /** The item is not granted again; see {@link LedgerParameters#limitsLosses}. */
    CONVICTED;

    Suspicion raised() {
      return switch (this) {
        case NONE -> SUSPECT;
        case SUSPECT -> ISOLATED;
        case ISOLATED, CONVICTED -> CONVICTED;
      };
    }

    Suspicion atLeast(Suspicion other) {
      return compareTo(other) < 0 ? other : this;
    }
  }

  /** The maximum number of failed attempts that are kept for one item. */
  static final int MOST_FAILURES = 10;

  /** The history of an item that has had no earlier attempt. */
  public static final ItemHistory NONE = new ItemHistory(0, 0, 0, Suspicion.NONE, "", 0);

  /** Creates a history without failed attempts. */
  public ItemHistory(
      int attempts, long notBefore, int releases, Suspicion suspicion, String error, long token) {
    this(attempts, notBefore, releases, suspicion, error, token, TreePVector.empty());
  }

  ItemHistory withAttempts(int count) {
    return new ItemHistory(count, notBefore, releases, suspicion, error, token, failures);
  }

  /** Returns the failed attempts with one more, and without the oldest if the list was full. */
  PVector<FailedAttempt> failuresAnd(FailedAttempt next) {
    PVector<FailedAttempt> kept = failures.size() < MOST_FAILURES ? failures : failures.minus(0);
    return kept.plus(next);
  }
}
