package io.gleaner.worker.runtime;

import java.util.Comparator;
import java.util.PriorityQueue;

/** The clock of a simulation, in microseconds, and the actions that are planned on it. */
final class Agenda {
  static final long MILLI = 1_000;
  static final long SECOND = 1_000_000;

  private record Entry(long time, long number, Runnable action) {}

  private final PriorityQueue<Entry> entries =
      new PriorityQueue<>(Comparator.comparingLong(Entry::time).thenComparingLong(Entry::number));
  private long now = SECOND;
  private long planned;

  long now() {
    return now;
  }

  long nowMillis() {
    return now / MILLI;
  }

  /** Plans an action. Those with the same time run in the order in which they were planned. */
  void after(long micros, Runnable action) {
    entries.add(new Entry(now + Math.max(0, micros), planned++, action));
  }

  /** Moves the clock to the next action, and returns that action. */
  Runnable next() {
    Entry entry = entries.remove();
    now = entry.time();
    return entry.action();
  }
}
