package io.gleaner.ledger;

import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * What the ledger remembers of an item that was started and did not get done; gone once the item is
 * terminal.
 *
 * @param attempts how many starts count
 * @param notBefore when it may be granted again, on Redis' clock in milliseconds
 * @param releases how often in a row it was given back unfinished
 * @param suspicion how strongly it is suspected of killing workers
 * @param error the last attempt's error, empty if there was none
 * @param token the newest that its leases had: who was superseded must not take up a lease again
 *     after a restart
 * @param failures the last attempts that failed or were lost, at most {@value #MOST_FAILURES}; no
 *     rule depends on them
 */
public record ItemHistory(
    int attempts,
    long notBefore,
    int releases,
    Suspicion suspicion,
    String error,
    long token,
    PVector<FailedAttempt> failures) {
  /** The levels, from the weakest; the ledger stores their positions. */
  public enum Suspicion {
    NONE,
    /** It was lost beside other items, or in a batch: it is never granted in a batch again. */
    SUSPECT,
    /** It is granted only to a worker that runs nothing beside it. */
    ISOLATED;

    Suspicion atLeast(Suspicion other) {
      return compareTo(other) < 0 ? other : this;
    }
  }

  /** So many failed attempts of an item are remembered. */
  static final int MOST_FAILURES = 10;

  /** Of an item that nothing has happened to. */
  public static final ItemHistory NONE = new ItemHistory(0, 0, 0, Suspicion.NONE, "", 0);

  /** Without failures. */
  public ItemHistory(
      int attempts, long notBefore, int releases, Suspicion suspicion, String error, long token) {
    this(attempts, notBefore, releases, suspicion, error, token, TreePVector.empty());
  }

  ItemHistory withAttempts(int count) {
    return new ItemHistory(count, notBefore, releases, suspicion, error, token, failures);
  }

  /** The failures with one more. */
  PVector<FailedAttempt> failuresAnd(FailedAttempt next) {
    PVector<FailedAttempt> kept = failures.size() < MOST_FAILURES ? failures : failures.minus(0);
    return kept.plus(next);
  }
}
