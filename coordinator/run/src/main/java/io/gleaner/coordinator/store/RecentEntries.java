package io.gleaner.coordinator.store;

import io.gleaner.coordinator.store.ResultLog.Entry;
import io.gleaner.ledger.ItemResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The newest lines of a {@link ResultLog} as they came, so that they need not be parsed: in runs
 * without a gap, one for each sync. Not thread-safe.
 */
final class RecentEntries {
  private static final long MOST_BYTES = 16 << 20;
  private static final int MOST_RUNS = 8;

  private final Deque<List<Entry>> synced = new ArrayDeque<>();
  private List<Entry> unsynced = new ArrayList<>();

  /** Until somebody reads, keeping them would only cost time. */
  private boolean wanted;

  void add(long offset, long end, ItemResult outcome) {
    if (wanted && (unsynced.isEmpty() || offset - unsynced.get(0).offset() <= MOST_BYTES)) {
      unsynced.add(new Entry(offset, end, outcome));
    }
  }

  /** Ends the run of those that were added, which is about to be synced. */
  List<Entry> cut() {
    List<Entry> run = unsynced;
    unsynced = new ArrayList<>();
    return run;
  }

  /** A run may be read now, as the log is durable up to the byte {@code end}. */
  void synced(List<Entry> run, long end) {
    if (run.isEmpty()) {
      return;
    }
    while (!synced.isEmpty()
        && (synced.size() == MOST_RUNS || end - synced.getFirst().get(0).offset() > MOST_BYTES)) {
      synced.removeFirst();
    }
    synced.add(run);
  }

  /** Those that may be read, oldest first; none of them is empty. */
  List<List<Entry>> runs() {
    wanted = true;
    return List.copyOf(synced);
  }
}
