package io.gleaner.worker.handler.posix;

import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees to it that no handler outlives its worker. A small process reads from pipes that only the
 * worker writes. When they end, because the worker closed them or died, it kills every process
 * group that it was told of; where /proc exists, also every process that has GLEANER_WORKER with
 * this worker's id in its environment: one that has left its group, or was not told of yet. When a
 * deadline passes without a newer one, because the worker is frozen, it does the same, and stays.
 * If it dies it is started again and told again.
 */
public final class HandlerGuard implements ProcessGuard, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerGuard.class);
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]+");
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long PAUSE_NANOS = 1_000_000_000;

  private final String workerId;
  private final Set<Integer> groups = new HashSet<>();
  private CompletableFuture<?> watching = CompletableFuture.completedFuture(null);
  private @Nullable Long deadlineNanos;
  volatile GuardProcess process;
  private volatile boolean closed;

  private HandlerGuard(String workerId, GuardProcess process) {
    this.workerId = workerId;
    this.process = process;
  }

  /** Starts a guard for a worker by its id; a GleanerException if there can be none. */
  public static HandlerGuard start(String workerId) {
    if (!ID.matcher(workerId).matches()) {
      throw new IllegalArgumentException("not an id of a worker: " + workerId);
    }
    HandlerGuard guard = new HandlerGuard(workerId, GuardProcess.start(workerId));
    guard.watching =
        CompletableFuture.runAsync(
            guard::watch, task -> DaemonThreads.start("handler-guard", task));
    return guard;
  }

  /** For files of a worker's handlers; it goes with the worker. Whoever needs it makes it. */
  public static Path folder(String workerId) {
    return Path.of(System.getProperty("java.io.tmpdir"), "gleaner-" + workerId);
  }

  @Override
  public synchronized void add(int group) {
    groups.add(group);
    send("+ " + group);
  }

  @Override
  public synchronized void remove(int group) {
    groups.remove(group);
    send("- " + group);
  }

  /**
   * Has all handlers killed after this time, counted from now, unless a newer deadline comes
   * before. One that is hardly later than the last is not passed on: whoever is awake comes with
   * another before that has passed.
   */
  public synchronized void deadlineIn(Duration time) {
    long next = System.nanoTime() + time.toNanos();
    long later = deadlineNanos == null ? Long.MAX_VALUE : next - deadlineNanos;
    if (later < 0 || later > time.toNanos() / 6) {
      deadlineNanos = next;
      sendDeadline(next);
    }
  }

  /** Kills what is left of the handlers, ends the guard and waits for that. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      process.closeInput();
    }
    watching.join();
  }

  private void send(String line) {
    if (!closed) {
      process.send(line);
    }
  }

  private void sendDeadline(long deadline) {
    if (!closed) {
      process.deadlineIn(Math.max(0, deadline - System.nanoTime()) / NANOS_PER_SECOND);
    }
  }

  private void watch() {
    boolean started = true;
    while (started || !closed) {
      long startedAt = System.nanoTime();
      if (started) {
        process.awaitEnd();
      }
      if (!closed && System.nanoTime() - startedAt < PAUSE_NANOS) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      started = restart();
    }
  }

  private synchronized boolean restart() {
    if (closed) {
      return false;
    }
    // Not before its end: a part of the old guard that is left would take that for our end.
    process.closeInput();
    try {
      process = GuardProcess.start(workerId);
      groups.forEach(group -> send("+ " + group));
      if (deadlineNanos != null) {
        sendDeadline(deadlineNanos);
      }
      LOG.warn("the guard of the handlers had died and was started again");
      return true;
    } catch (GleanerException e) {
      LOG.error("{}; trying again", e.getMessage());
      return false;
    }
  }
}
