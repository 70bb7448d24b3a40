package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.itemlog.LoggedAttempt;
import org.jspecify.annotations.Nullable;

/**
 * Says which attempts to show.
 *
 * @param item an item's number, from 1, or null for all items
 * @param attempt an attempt's number, from 1, or null for all attempts
 * @param failedOnly whether to leave out the attempts that succeeded or are still running
 */
public record LogQuery(@Nullable Long item, @Nullable Integer attempt, boolean failedOnly) {
  /** Returns this query for another item, or for all items if that is null. */
  public LogQuery withItem(@Nullable Long other) {
    return new LogQuery(other, attempt, failedOnly);
  }

  /** Returns true if the attempt has the wanted item and number. */
  boolean matches(LoggedAttempt candidate) {
    return (item == null || item == candidate.index() + 1)
        && (attempt == null || attempt == candidate.number());
  }
}
