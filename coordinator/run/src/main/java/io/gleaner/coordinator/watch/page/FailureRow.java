package io.gleaner.coordinator.watch.page;

import io.gleaner.coordinator.watch.statistics.FailureCause;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.util.List;

/**
 * What the page shows of a dead letter, whose item may be large.
 *
 * @param number the number by which users know the item
 * @param item the item's name
 * @param message its cause in one line
 * @param errorTail the end of its standard error
 * @param hosts the hosts on which it failed
 */
public record FailureRow(
    long index,
    long number,
    String item,
    String message,
    int attempts,
    String error,
    String errorTail,
    List<String> hosts) {
  static final int MAX_NAME_LENGTH = 200;

  static FailureRow of(NumberedDeadLetter numbered, long position, ItemNames names) {
    DeadLetter letter = numbered.letter();
    return new FailureRow(
        numbered.index(),
        position + 1,
        names.name(letter.body(), MAX_NAME_LENGTH),
        FailureCause.of(letter).text(),
        letter.attempts(),
        letter.error(),
        letter.errorTail(),
        letter.hosts());
  }
}
