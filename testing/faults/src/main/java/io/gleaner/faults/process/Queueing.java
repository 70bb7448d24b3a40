package io.gleaner.faults.process;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Measures how long processes wait for a CPU, a delay that a program cannot avoid on a busy
 * machine. For each process, the thread that waited longest counts. The two longest waits are
 * added, because a process that must act often waits for another one.
 */
public final class Queueing {
  private static final long STEP_MILLIS = 200;

  private final Supplier<List<Long>> processes;
  private final Map<Long, Long> before = new HashMap<>();
  private final Map<Long, Long> since = new HashMap<>();
  private long next;

  /** Starts to measure the processes that the supplier returns at each sample. */
  public Queueing(Supplier<List<Long>> processes) {
    this.processes = processes;
    processes.get().forEach(pid -> before.put(pid, ProcFs.queuedMillis(pid)));
  }

  /**
   * Takes a sample. Call this often, because a process that ends counts only up to its last sample.
   */
  public void look() {
    long now = ProcFs.uptimeMillis();
    if (now < next) {
      return;
    }
    for (long pid : processes.get()) {
      long waited = ProcFs.queuedMillis(pid) - before.getOrDefault(pid, 0L);
      // The value falls if the thread that waited longest has ended, so keep the maximum.
      since.merge(pid, Math.max(0, waited), Math::max);
    }
    next = now + STEP_MILLIS;
  }

  /** Returns the measured wait in milliseconds. */
  public long millis() {
    return since.values().stream()
        .sorted((one, other) -> Long.compare(other, one))
        .limit(2)
        .mapToLong(Long::longValue)
        .sum();
  }
}
