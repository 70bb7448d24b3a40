package io.gleaner.worker.handler.memory;

import io.gleaner.resources.ControlGroups;
import io.gleaner.settings.ItemSetup;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.resources.Allocation;
import io.gleaner.worker.resources.Allocator;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An {@link Allocator} for commands, whose memory it watches. This class is thread-safe. */
public final class WatchedAllocator implements AutoCloseable {
  private final Allocator machine;
  private final MemoryMonitor monitor;

  /** Throws a configuration error if not even one item fits on this machine. */
  public WatchedAllocator(ItemSetup setup, Map<String, String> env, ControlGroups groups) {
    this.machine = new Allocator(setup, env, groups);
    this.monitor = new MemoryMonitor(groups);
  }

  /**
   * Waits until an item's resources are free, and takes them. Returns null if it is stopped first.
   */
  public @Nullable WatchedAllocation allocate(Assignment assignment, BooleanSupplier stopped) {
    Allocation taken = assignment.allocateFrom(machine, stopped);
    return taken == null ? null : new WatchedAllocation(monitor, taken);
  }

  /** See {@link Allocator#isContended}. */
  public boolean isContended() {
    return machine.isContended();
  }

  /** See {@link Allocator#isMemoryWanted}. */
  public boolean isMemoryWanted() {
    return machine.isMemoryWanted();
  }

  /** Stops watching memory. */
  @Override
  public void close() {
    monitor.close();
  }
}
