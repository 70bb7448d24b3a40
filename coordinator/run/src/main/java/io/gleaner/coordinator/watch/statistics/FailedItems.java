package io.gleaner.coordinator.watch.statistics;

import io.gleaner.item.ItemNames;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The first of a Job's dead letters, in the order of their indexes, and the number of the others.
 */
public record FailedItems(List<FailedItem> items, long others) {
  public static final FailedItems NONE = new FailedItems(List.of(), 0);

  /**
   * Takes the place of a cancelled item's exit code, so that these items form a group of their own.
   */
  private static final int CANCELLED = -2;

  /** Groups the items by exit code, with the largest group first. */
  public List<Group> groups() {
    return items.stream().collect(Collectors.groupingBy(FailedItem::exitCode)).values().stream()
        .map(Group::of)
        .sorted(Comparator.comparingInt(Group::exitCode))
        .sorted(Comparator.comparingInt(Group::count).reversed())
        .toList();
  }

  /** The items whose last attempt ended with the same exit code, which is -1 if there was none. */
  public record Group(int exitCode, int count, String lastLine) {
    /** Creates a group that shows the last error line of its most recent failure. */
    private static Group of(List<FailedItem> items) {
      FailedItem last = Collections.max(items, Comparator.comparingLong(FailedItem::endedAt));
      return new Group(last.exitCode(), items.size(), last.lastLine());
    }
  }

  /**
   * A dead letter, and how its last attempt ended.
   *
   * @param item the item's name
   * @param exitCode the exit code, -1 if there was none, or -2 if the item was cancelled
   * @param errorTail the end of its standard error
   * @param endedAt when it failed, in milliseconds since the epoch, or 0 if that is unknown
   * @param hosts the hosts on which it failed
   */
  public record FailedItem(
      long index,
      String item,
      int attempts,
      int exitCode,
      String error,
      String errorTail,
      long endedAt,
      List<String> hosts) {
    private static final int LONGEST = 200;

    /** Keeps only what is displayed of a dead letter, whose item may be large. */
    public static FailedItem of(NumberedDeadLetter numbered, ItemNames names) {
      DeadLetter letter = numbered.letter();
      return new FailedItem(
          numbered.index(),
          names.name(letter.body(), LONGEST),
          letter.attempts(),
          letter.error().equals(DeadLetter.CANCELLED) ? CANCELLED : letter.exitCode(),
          letter.error(),
          letter.errorTail(),
          letter.failures().stream().mapToLong(FailedAttempt::endedAtMillis).max().orElse(0),
          letter.hosts());
    }

    /**
     * Returns the last line of the item's standard error, or the error message if it printed
     * nothing or was cancelled.
     */
    public String lastLine() {
      String last = OneLine.last(errorTail, LONGEST);
      return last.isEmpty() || exitCode == CANCELLED ? OneLine.of(error, LONGEST) : last;
    }
  }
}
