package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.ledger.ItemResult;
import org.jspecify.annotations.Nullable;

/**
 * Caches small results that wait for an earlier item, so that they need not be parsed from the log
 * again. With several slots, about half of all results wait briefly. Not thread-safe.
 */
final class HeldResults {
  static final int CAPACITY = 8_192;
  private static final int MAX_LINE_BYTES = 1_024;

  private final ResultLog log;
  private final ResultLog.@Nullable Entry[] entries = new ResultLog.Entry[CAPACITY];

  HeldResults(ResultLog log) {
    this.log = log;
  }

  /** Caches an entry if it is small, which may evict another. */
  void offer(ResultLog.Entry entry) {
    if (entry.end() - entry.offset() <= MAX_LINE_BYTES && !entry.outcome().file().isThere()) {
      entries[place(entry.outcome().index())] = entry;
    }
  }

  /** Returns the result of an item at an offset of the log, and removes it from the cache. */
  ItemResult take(long index, long offset) {
    ResultLog.Entry entry = entries[place(index)];
    if (entry == null || entry.offset() != offset) {
      return log.at(offset);
    }
    entries[place(index)] = null;
    return entry.outcome();
  }

  private static int place(long index) {
    return (int) (index & (CAPACITY - 1));
  }
}
