package io.gleaner.worker.handler.posix;

import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.process.ContainerControl;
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
 * Ensures that no handler outlives its worker, by means of a small guard process that reads from
 * pipes that only the worker writes to.
 *
 * <p>When the worker closes the pipes or dies, the guard kills every registered process group. If
 * /proc exists, it also kills every process whose GLEANER_WORKER variable has this worker's id,
 * which covers processes that left their group or were not registered yet. If the worker has died,
 * it repeats that search for a few seconds, because a process that is just starting has no readable
 * environment. If a deadline passes because the worker is frozen, the guard kills the same
 * processes but keeps running, or {@linkplain #pauseAtDeadlines pauses} them.
 *
 * <p>If the guard dies, it is restarted and sent the current groups and deadline.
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
  private boolean pauses;
  private long earlierPausesNanos;
  volatile GuardProcess process;
  private volatile boolean closed;

  private HandlerGuard(String workerId, GuardProcess process) {
    this.workerId = workerId;
    this.process = process;
  }

  /**
   * Starts a guard for the worker with this id. Throws a GleanerException if the guard process
   * cannot be started.
   */
  public static HandlerGuard start(String workerId) {
    if (!ID.matcher(workerId).matches()) {
      throw new IllegalArgumentException("invalid worker id: " + workerId);
    }
    HandlerGuard guard = new HandlerGuard(workerId, GuardProcess.start(workerId));
    guard.watching =
        CompletableFuture.runAsync(
            guard::watch, task -> DaemonThreads.start("handler-guard", task));
    return guard;
  }

  /**
   * Returns the temporary directory for a worker's handlers, without creating it. The guard deletes
   * it when the worker exits.
   */
  public static Path folder(String workerId) {
    return new ContainerControl(workerId).workerFolder();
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
   * Makes the guard kill all handlers after {@code time}, unless this method is called again before
   * then. A deadline that is only slightly later than the current one is not sent, because a
   * responsive worker sets another before the current one expires.
   */
  public synchronized void deadlineIn(Duration time) {
    long now = System.nanoTime();
    long paused = currentPauseNanos(now);
    if (paused > 0 && time.isZero()) {
      // Any new deadline would end the pause.
      return;
    }
    earlierPausesNanos += paused;
    long next = now + time.toNanos();
    long later = deadlineNanos == null ? Long.MAX_VALUE : next - deadlineNanos;
    if (later < 0 || later > time.toNanos() / 6) {
      deadlineNanos = next;
      sendDeadline(next);
    }
  }

  /** Makes a deadline that passes pause the handlers until the next one is set. */
  public synchronized void pauseAtDeadlines() {
    pauses = true;
    send("p");
  }

  @Override
  public synchronized long pausedNanos() {
    return earlierPausesNanos + currentPauseNanos(System.nanoTime());
  }

  private long currentPauseNanos(long now) {
    return pauses && deadlineNanos != null ? Math.max(0, now - deadlineNanos) : 0;
  }

  /** Kills any remaining handlers, stops the guard process and waits for it to exit. */
  @Override
  public void close() {
    synchronized (this) {
      send("e");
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
    // Close the pipes only after the old guard is completely gone. A surviving part of it would
    // conclude that the worker has died and kill the handlers.
    process.closeInput();
    try {
      process = GuardProcess.start(workerId);
      groups.forEach(group -> send("+ " + group));
      if (pauses) {
        // The old guard may have paused the handlers, so the new one begins with a pause.
        send("p");
        send("t 0");
        process.wake();
      }
      if (deadlineNanos != null && currentPauseNanos(System.nanoTime()) == 0) {
        sendDeadline(deadlineNanos);
      }
      LOG.warn(
          "the guard process, which kills handlers if their worker dies, exited and was restarted");
      return true;
    } catch (GleanerException e) {
      LOG.error("{}; trying again", e.getMessage());
      return false;
    }
  }
}
