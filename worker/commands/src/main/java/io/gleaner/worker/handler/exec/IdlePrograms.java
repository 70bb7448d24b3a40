package io.gleaner.worker.handler.exec;

import io.gleaner.jvm.DaemonThreads;
import io.gleaner.worker.handler.memory.WatchedAllocator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The programs of a stream handler that are between two attempts, by slot number. A program keeps
 * its resources for as long as it runs, so it is ended when an item is waiting for them. This class
 * is thread-safe.
 */
final class IdlePrograms implements AutoCloseable {
  /** How often waiting items are looked for, and how long a program must be idle to be ended. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** How long a busy program keeps resources for which others wait. Restarting it may be slow. */
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final Map<Integer, StreamChild> programs = new ConcurrentHashMap<>();
  private final WatchedAllocator allocator;
  private final Duration grace;
  private volatile @Nullable Thread checker;
  private volatile boolean contended;
  private volatile boolean memoryWanted;
  private volatile boolean closed;

  IdlePrograms(WatchedAllocator allocator, Duration grace) {
    this.allocator = allocator;
    this.grace = grace;
  }

  /** Returns true if the slot's program has received items that it has not yet answered. */
  boolean isAhead(int slot) {
    StreamChild child = programs.get(slot);
    return child != null && child.isAhead();
  }

  /** Returns true if the slot has a program that has asked for pipelining. */
  boolean wantsAhead(int slot) {
    StreamChild child = programs.get(slot);
    return child != null && child.wantsAhead();
  }

  /** Removes and returns the slot's program, which the caller must end or put back. */
  @Nullable StreamChild take(int slot) {
    return programs.remove(slot);
  }

  /** Keeps a program for the slot's next item, or ends it if its resources are wanted. */
  void put(int slot, StreamChild child) {
    long now = System.nanoTime();
    if (!child.isAhead() && (memoryWanted || (contended && now - child.startedAt > TURN_NANOS))) {
      retire(List.of(child));
      return;
    }
    child.idleSince = now;
    programs.put(slot, child);
    if (checker == null) {
      startChecker();
    }
  }

  private synchronized void startChecker() {
    if (checker == null) {
      try {
        checker = DaemonThreads.start("idle-programs", this::check);
      } catch (OutOfMemoryError noThread) {
        // The limit on processes has been reached. The next attempt tries again.
      }
    }
  }

  private void check() {
    while (!closed) {
      LockSupport.parkNanos(CHECK_NANOS);
      contended = allocator.isContended();
      memoryWanted = allocator.isMemoryWanted();
      if (contended) {
        retireUnused();
      }
    }
  }

  /**
   * Ends the program of the highest slot, which is the last to be used again. Returns false if
   * there is none. No program may have pipelined items.
   */
  boolean retireLast() {
    Optional<Integer> slot = programs.keySet().stream().max(Integer::compare);
    slot.map(this::take).ifPresent(child -> retire(List.of(child)));
    return slot.isPresent();
  }

  private synchronized void retireUnused() {
    List<StreamChild> unused = new ArrayList<>();
    for (int slot : programs.keySet()) {
      programs.computeIfPresent(
          slot,
          (same, child) -> {
            if (child.isAhead() || System.nanoTime() - child.idleSince < CHECK_NANOS) {
              return child;
            }
            unused.add(child);
            return null;
          });
    }
    retire(unused);
  }

  /**
   * Closes the programs' standard input, and kills those that have not exited after the grace
   * period.
   */
  void retire(List<StreamChild> children) {
    children.forEach(StreamChild::endInput);
    long deadline = System.nanoTime() + grace.toNanos();
    for (StreamChild child : children) {
      child.awaitEnd(deadline);
      child.end();
    }
  }

  /** Ends all programs. No attempt may be running. */
  @Override
  public synchronized void close() {
    closed = true;
    LockSupport.unpark(checker);
    List<StreamChild> left = List.copyOf(programs.values());
    programs.clear();
    retire(left);
  }
}
