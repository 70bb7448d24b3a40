package io.gleaner.worker.handler.memory;

import io.gleaner.jvm.DaemonThreads;
import io.gleaner.resources.ControlGroups;
import io.gleaner.resources.MemorySize;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.Enclosure;
import io.gleaner.worker.handler.posix.Sessions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Samples the memory of a worker's commands on one thread, and notices when the kernel kills a
 * process for memory. It needs no privileges and no control group of its own. This class is
 * thread-safe.
 */
final class MemoryMonitor implements AutoCloseable {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long after the kernel has killed a process its command may end, and be called its victim.
   */
  private static final long RECENT_NANOS = 5 * SECOND;

  /**
   * The thread rests this many times as long as it has worked, but no longer than {@link
   * #longestRest}.
   */
  private static final int REST_FACTOR = 15;

  private final ControlGroups groups;
  private final Set<WatchedCommand> running = ConcurrentHashMap.newKeySet();

  /** The commands that may have been killed for memory in the last few seconds, and when. */
  private final Map<WatchedCommand, Long> killed = new ConcurrentHashMap<>();

  private volatile @Nullable Thread thread;
  private volatile boolean idle;
  private volatile boolean closed;
  private volatile long longestRest = SECOND;
  private long kernelKills;
  private @Nullable Long kernelKillSeenAt;

  MemoryMonitor(ControlGroups groups) {
    this.groups = groups;
    this.kernelKills = groups.outOfMemoryKills();
  }

  /** Starts to watch a command, whose limit is 0 if it has none. */
  WatchedCommand watch(Child process, long limit) {
    WatchedCommand command = new WatchedCommand(process, limit);
    if (limit > 0) {
      longestRest = SECOND / 5;
    }
    running.add(command);
    if (thread == null) {
      start();
    } else if (idle) {
      LockSupport.unpark(thread);
    }
    return command;
  }

  private synchronized void start() {
    if (thread == null) {
      try {
        thread = DaemonThreads.start("memory-monitor", this::run);
      } catch (OutOfMemoryError noThread) {
        // The limit on processes has been reached. The next command tries again.
      }
    }
  }

  void forget(WatchedCommand command) {
    if (command.exceededLimit()) {
      killed.put(command, System.nanoTime());
    }
    running.remove(command);
  }

  /**
   * Returns true if the kernel has killed a process for memory in the last few seconds, while this
   * command was running. The kernel tells only root which process that was.
   */
  synchronized boolean kernelHasJustKilled(WatchedCommand command) {
    long now = System.nanoTime();
    killed.put(command, now);
    countKernelKills(now);
    return kernelKillSeenAt != null
        && kernelKillSeenAt - command.startedAt >= 0
        && now - kernelKillSeenAt < RECENT_NANOS;
  }

  /** Returns a parenthesis with the limit of the worker's control group, or an empty text. */
  String limitNote() {
    ControlGroups.Limit limit = groups.memory();
    return limit.scope().isEmpty()
        ? ""
        : " (memory limit %s)".formatted(MemorySize.text(limit.amount()));
  }

  /** Returns the memory of the largest other command that is running or has just been killed. */
  long largestBeside(WatchedCommand command) {
    long largest = 0;
    for (WatchedCommand other : running) {
      largest = Math.max(largest, other == command ? 0 : other.latest());
    }
    for (Map.Entry<WatchedCommand, Long> other : killed.entrySet()) {
      if (other.getKey() != command && other.getValue() - command.startedAt >= 0) {
        largest = Math.max(largest, other.getKey().usage().peakMemoryBytes());
      }
    }
    return largest;
  }

  private synchronized void countKernelKills(long now) {
    long kills = groups.outOfMemoryKills();
    if (kills > kernelKills) {
      kernelKillSeenAt = now;
    }
    kernelKills = kills;
  }

  private void run() {
    long countedAt = System.nanoTime();
    while (!closed) {
      long now = System.nanoTime();
      if (now - countedAt >= SECOND) {
        countedAt = now;
        countKernelKills(now);
        killed.values().removeIf(at -> now - at > RECENT_NANOS);
      }
      sample(now);
      long rest = Math.min(longestRest, REST_FACTOR * (System.nanoTime() - now));
      LockSupport.parkNanos(Math.max(WatchedCommand.MIN_INTERVAL_NANOS, rest));
      idle = true;
      if (running.isEmpty()) {
        LockSupport.parkNanos(SECOND);
      }
      idle = false;
    }
  }

  private void sample(long now) {
    Map<Integer, WatchedCommand> due = new HashMap<>();
    for (WatchedCommand command : running) {
      if (command.isDue(now)) {
        Enclosure enclosure = command.process.enclosure();
        if (enclosure == null) {
          due.put(command.process.pid(), command);
        } else {
          command.sample(enclosure.processes(), now);
        }
      }
    }
    if (!due.isEmpty()) {
      Map<Integer, List<Integer>> members = Sessions.members(due.keySet());
      due.forEach((pid, command) -> command.sample(members.getOrDefault(pid, List.of()), now));
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }
}
