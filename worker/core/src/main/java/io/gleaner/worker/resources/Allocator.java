package io.gleaner.worker.resources;

import io.gleaner.item.Size;
import io.gleaner.platform.ThisHost;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ControlGroups;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.SchedulerJob;
import io.gleaner.settings.ItemSetup;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands out CPUs, memory and GPUs to the items of one Job, in the order in which they ask, except
 * that an item without GPUs does not wait for those of others. The Job's other worker processes on
 * this machine draw on the same resources. This class is thread-safe.
 */
public final class Allocator {
  /** How often a waiting item checks what other processes have released, and whether to stop. */
  private static final long POLL_MILLIS = 25;

  /** What this machine has, or null if the items' needs are not stated. */
  private final @Nullable Capacity capacity;

  private final Map<String, String> env;
  private final List<String> demandedGpuVariables;
  private final String machine;
  private final Size commonSize;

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
    this.commonSize = needs.size();
    this.demandedGpuVariables = setup.demandedGpuVariables();
    // A scheduler gives each job on a node its own resources, and may call every first GPU 0.
    this.machine = capacity == null ? "" : ThisHost.name() + " " + SchedulerJob.id(env);
  }

  /**
   * Waits until an item's resources are free, and takes them. Returns null if {@code stopped}
   * becomes true first.
   *
   * <p>Each time that the item has run out of memory doubles its memory. If no amount is stated,
   * such an item runs with no other beside it in this worker.
   *
   * @param own the item's own size, or null if it has the size of all items
   * @param outOfMemory how often the item has run out of memory
   */
  public synchronized @Nullable Allocation allocate(
      String job, @Nullable Size own, int outOfMemory, BooleanSupplier stopped) {
    Request request = new Request(job, own == null ? commonSize : own, outOfMemory);
    waiting.add(request);
    boolean granted = false;
    try {
      while (!(waiting.peek() == request ? request.tryTake() : request.tryOvertake())) {
        if (stopped.getAsBoolean()) {
          return null;
        }
        wait(POLL_MILLIS);
      }
      granted = true;
      allocations++;
      takenAlone = request.alone;
      return new Allocation(request.size, request.variables(), () -> release(request));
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

  /** One item's request. Guarded by the lock of the allocator. */
  private final class Request {
    final boolean grown;
    final boolean alone;

    /** What the item may use. An amount of 0 for memory means no limit. */
    final Size size;

    private final @Nullable Shares shares;

    Request(String job, Size needed, int outOfMemory) {
      long stated = needed.memoryBytes();
      grown = outOfMemory > 0;
      alone = grown && stated == 0;
      if (capacity == null) {
        size = Size.NONE;
        shares = null;
        return;
      }
      long memoryBytes =
          (long)
              Math.min(
                  Math.scalb((double) stated, outOfMemory), (double) capacity.memoryForItems());
      size = new Size(needed.milliCpus(), memoryBytes, needed.milliGpus());
      String scope = job + " " + machine;
      shares = new Shares(RangeLocks.shared(), capacity, scope, size);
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

    /**
     * Takes all shares or none, if this item needs no GPU and the first in line lacks nothing else.
     */
    boolean tryOvertake() {
      Request first = waiting.element();
      boolean waitsForGpus =
          first.size.milliGpus() > 0
              && !first.alone
              && first.shares != null
              && first.shares.hasCpusAndMemory();
      if (waitsForGpus && size.milliGpus() == 0 && tryTake()) {
        return true;
      }
      releaseShares();
      return false;
    }

    Map<String, String> variables() {
      return capacity == null || shares == null || !capacity.needs().usesGpus()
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
