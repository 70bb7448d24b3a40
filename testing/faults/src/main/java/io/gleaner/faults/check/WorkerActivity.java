package io.gleaner.faults.check;

import io.gleaner.faults.evidence.JournalEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks which items each worker is running, event by event. A worker is known from its first start
 * of an item.
 */
final class WorkerActivity {
  private final int concurrency;
  private final Map<String, Set<Integer>> running = new HashMap<>();
  private final Set<String> frozen = new HashSet<>();
  private final Set<String> began = new HashSet<>();

  WorkerActivity(int concurrency) {
    this.concurrency = concurrency;
  }

  void see(JournalEvent event) {
    switch (event.kind()) {
      case START -> {
        // An earlier attempt of this item was stopped without writing an END event.
        running.values().forEach(items -> items.remove(event.index()));
        running.computeIfAbsent(event.worker(), w -> new HashSet<>()).add(event.index());
      }
      case END -> running.getOrDefault(event.worker(), new HashSet<>()).remove(event.index());
      case BEGAN -> began.add(event.worker());
      case EXIT, GONE, KILLED, SUICIDE, ASKED -> gone(event.worker());
      case FROZEN -> frozen.add(event.worker());
      case THAWED -> frozen.remove(event.worker());
      case TICK, LEFT, PAUSED, SAVED, QUIT, FAULT, HEALED, OVER, CANCEL, CANCELLED, SCALE -> {
        // These events start no item, and a stopped handler may not be gone yet.
      }
    }
  }

  /**
   * Forgets a process. The workers that a coordinator launched end with it. The journal does not
   * list them, so all workers without a BEGAN event are forgotten.
   */
  private void gone(String process) {
    running.remove(process);
    if (process.startsWith(JournalEvent.COORDINATOR)) {
      running.keySet().retainAll(began);
    }
  }

  /** Returns true if any worker but the given one has a free slot. */
  boolean free(String but) {
    return running.entrySet().stream()
        .anyMatch(e ->
            !e.getKey().equals(but)
                && !frozen.contains(e.getKey())
                && e.getValue().size() < concurrency);
  }
}
