package io.gleaner.ledger;

import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.util.List;

/** The part of {@link LedgerReading} that reads the items that have failed. */
public interface FailureReading {
  /**
   * Returns up to {@code max} dead letters in index order, starting at index {@code from}. Returns
   * fewer if they are large. Each call lists all indexes, so use {@link DeadLetterPage} to read
   * many.
   */
  List<NumberedDeadLetter> deadLetters(long from, int max);

  /**
   * Returns the dead letters among these items, in the given order. If they are large, returns only
   * the first ones.
   */
  List<NumberedDeadLetter> deadLetters(List<Long> indexes);

  /**
   * Returns the dead letters that were selected for a retry and still have to be published. If they
   * are large, returns only the first ones.
   */
  List<WorkItem> toRepublish();
}
