package io.gleaner.ledger;

import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.util.List;

/**
 * One step through a Job's dead letters. Their indexes are listed only once, because that takes as
 * long as there are dead letters. Items that are retried meanwhile are left out.
 *
 * @param letters is empty only after the last dead letter
 * @param rest the indexes that are still to be read
 */
public record DeadLetterPage(List<NumberedDeadLetter> letters, List<Long> rest) {
  /** The ledger also limits the bytes of a page. */
  private static final int MAX_LETTERS = 5_000;

  /** Reads the first page of all dead letters, in the order of their indexes. */
  public static DeadLetterPage first(LedgerReading ledger) {
    return of(ledger, ledger.indexesAwaiting(LedgerReading.PendingStep.RETRY));
  }

  /** Reads the first page of the dead letters among these items, in the given order. */
  public static DeadLetterPage of(LedgerReading ledger, List<Long> indexes) {
    for (int at = 0; at < indexes.size(); at += MAX_LETTERS) {
      List<Long> asked = indexes.subList(at, Math.min(indexes.size(), at + MAX_LETTERS));
      List<NumberedDeadLetter> letters = ledger.deadLetters(asked);
      if (!letters.isEmpty()) {
        int next = at + asked.indexOf(letters.getLast().index()) + 1;
        return new DeadLetterPage(letters, indexes.subList(next, indexes.size()));
      }
    }
    return new DeadLetterPage(List.of(), List.of());
  }

  /** Reads the page after this one. */
  public DeadLetterPage next(LedgerReading ledger) {
    return of(ledger, rest);
  }
}
