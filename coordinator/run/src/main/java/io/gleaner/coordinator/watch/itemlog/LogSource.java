package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.itemlog.LoggedAttempt;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A folder of logs, as it is shown to people.
 *
 * @param listed says whether the item of an attempt is to be shown
 * @param label describes the item of an attempt
 */
public record LogSource(
    LogFolder folder, Predicate<LoggedAttempt> listed, Function<LoggedAttempt, String> label) {
  /** Returns the logs of the ledger's items, which are shown with their numbers. */
  public static LogSource current(LogFolder folder, ItemNames names) {
    return new LogSource(
        folder, attempt -> true, attempt -> names.describe(attempt.index(), attempt.item()));
  }

  /**
   * Returns the logs of the items that were done before an update. They are shown without numbers,
   * because those now belong to the items of the update.
   */
  public static LogSource past(LogFolder folder, ItemNames names, EarlierResults earlier) {
    return new LogSource(
        folder,
        attempt -> earlier.stands(attempt.index()),
        attempt -> names.describeEarlier(attempt.item()));
  }

  /** Returns only the logs of the items with this body. */
  public LogSource only(Bytes body) {
    return new LogSource(folder, listed.and(attempt -> attempt.mayHave(body)), label);
  }
}
