package io.gleaner.coordinator.store;

import io.gleaner.coordinator.store.ResultLog.Entry;
import io.gleaner.ledger.ItemResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Caches the newest entries of a {@link ResultLog}, so that readers need not parse them again. It
 * holds one run of consecutive entries for each sync. Not thread-safe.
 */
final class RecentEntries {
  private static final long MAX_BYTES = 16 << 20;
  private static final int MAX_RUNS = 8;

  private final Deque<List<Entry>> synced = new ArrayDeque<>();
  private List<Entry> unsynced = new ArrayList<>();

  /**
   * Whether the log has been read yet. Until then nothing is cached, because it would only cost
   * time.
   */
  private boolean wanted;

  void add(long offset, long end, ItemResult outcome) {
    if (wanted && (unsynced.isEmpty() || offset - unsynced.get(0).offset() <= MAX_BYTES)) {
      unsynced.add(new Entry(offset, end, outcome));
    }
  }

  /** Removes and returns the entries added since the last call, which are about to be synced. */
  List<Entry> cut() {
    List<Entry> run = unsynced;
    unsynced = new ArrayList<>();
    return run;
  }

  /** Makes a run of entries readable, now that the log is durable up to the offset {@code end}. */
  void synced(List<Entry> run, long end) {
    if (run.isEmpty()) {
      return;
    }
    while (!synced.isEmpty()
        && (synced.size() == MAX_RUNS || end - synced.getFirst().get(0).offset() > MAX_BYTES)) {
      synced.removeFirst();
    }
    synced.add(run);
  }

  /** Returns the readable runs, oldest first. No run is empty. */
  List<List<Entry>> runs() {
    wanted = true;
    return List.copyOf(synced);
  }
}
