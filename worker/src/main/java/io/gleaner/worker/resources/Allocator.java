package io.gleaner.worker.resources;

import io.gleaner.process.ThisHost;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ControlGroups;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.ItemSetup;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands out CPUs, memory and GPUs to the items of one Job, in the order in which they ask. The
 * Job's other worker processes on this machine draw on the same resources. This class is
 * thread-safe.
 */
public final class Allocator implements AutoCloseable {
  /** How often a waiting item checks what other processes have released, and whether to stop. */
  private static final long POLL_MILLIS = 25;

  /** What this machine has, or null if the items' needs are not stated. */
  private final @Nullable Capacity capacity;

  private final Map<String, String> env;
  private final List<String> demandedGpuVariables;
  private final String machine;
  private final MemoryMonitor monitor;
  private final Queue<Request> waiting = new ArrayDeque<>();
  private @Nullable Turnstile turnstile;
  private int allocations;
  private boolean takenAlone;

  /**
   * Creates an allocator for a worker with this environment. Throws a configuration error if not
   * even one item fits.
   */
  public Allocator(ItemSetup setup, Map<String, String> env, ControlGroups groups) {
    ItemResources needs = setup.resources();
    int processors = Runtime.getRuntime().availableProcessors();
    this.capacity = needs.isStated() ? Capacity.of(needs, env, groups, processors) : null;
    this.env = env;
    this.demandedGpuVariables = setup.demandedGpuVariables();
    // Slurm gives each allocation on a node its own resources, and may call every first GPU 0.
    this.machine =
        capacity == null ? "" : ThisHost.name() + " " + env.getOrDefault("SLURM_JOB_ID", "");
    this.monitor = new MemoryMonitor(groups);
  }

  /**
   * Waits until an item's resources are free, and takes them. Returns null if {@code stopped}
   * becomes true first.
   *
   * @param outOfMemory how often the item has run out of memory. Each time doubles its memory. If
   *     no amount is stated, such an item runs with no other beside it in this worker.
   */
  public synchronized @Nullable Allocation allocate(
      String job, int outOfMemory, BooleanSupplier stopped) {
    Request request = new Request(job, outOfMemory);
    waiting.add(request);
    boolean granted = false;
    try {
      while (!(waiting.peek() == request && request.tryTake())) {
        if (stopped.getAsBoolean()) {
          return null;
        }
        wait(POLL_MILLIS);
      }
      granted = true;
      allocations++;
      takenAlone = request.alone;
      return new Allocation(
          monitor, request.memoryBytes, request.variables(), () -> release(request));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } finally {
      if (!granted) {
        request.releaseShares();
      }
      if (turnstile != null && waiting.peek() == request) {
        turnstile.leave();
      }
      waiting.remove(request);
      notifyAll();
    }
  }

  private synchronized void release(Request request) {
    request.releaseShares();
    allocations--;
    takenAlone = false;
    notifyAll();
  }

  /** Returns true if an item of this or another worker process is waiting for resources. */
  public synchronized boolean isContended() {
    return !waiting.isEmpty() || (turnstile != null && turnstile.isOccupied());
  }

  /** Returns true if an item of this worker that ran out of memory is waiting for more. */
  public synchronized boolean isMemoryWanted() {
    Request first = waiting.peek();
    return first != null && first.grown;
  }

  /** Stops watching memory. */
  @Override
  public void close() {
    monitor.close();
  }

  /** One item's request. Guarded by the lock of the allocator. */
  private final class Request {
    final boolean grown;
    final boolean alone;

    /** The memory that the item may use, or 0 for no limit. */
    final long memoryBytes;

    private final @Nullable Shares shares;

    Request(String job, int outOfMemory) {
      long stated = capacity == null ? 0 : capacity.needs().memoryBytes();
      grown = outOfMemory > 0;
      alone = grown && stated == 0;
      if (capacity == null) {
        memoryBytes = 0;
        shares = null;
        return;
      }
      memoryBytes =
          (long)
              Math.min(
                  Math.scalb((double) stated, outOfMemory), (double) capacity.memoryForItems());
      String scope = job + " " + machine;
      shares = new Shares(RangeLocks.shared(), capacity, scope, memoryBytes);
      if (turnstile == null) {
        turnstile = new Turnstile(RangeLocks.shared(), scope);
      }
    }

    boolean tryTake() {
      if (takenAlone || (alone && allocations > 0)) {
        return false;
      }
      return shares == null || turnstile == null || (turnstile.tryEnter() && shares.fill());
    }

    Map<String, String> variables() {
      return capacity == null || shares == null || shares.devices().isEmpty()
          ? Map.of()
          : capacity.gpus().variables(shares.devices(), env, demandedGpuVariables);
    }

    void releaseShares() {
      if (shares != null) {
        shares.release();
      }
    }
  }
}
