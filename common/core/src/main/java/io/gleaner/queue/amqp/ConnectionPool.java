package io.gleaner.queue.amqp;

import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a few connections for one use. If all are taken, a caller waits as long as they keep coming
 * back. Otherwise it opens another, so that a slow or stuck Job cannot stop the rest. This class is
 * thread-safe.
 */
final class ConnectionPool {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final ConnectionUse use;
  private final int size;
  private final ToIntFunction<CuttableConnection> maxUsers;
  private final Lock lock = new ReentrantLock(/* fair= */ true);
  private final Condition changed = lock.newCondition();

  // The remaining fields are guarded by the lock.
  private final Map<CuttableConnection, Integer> users = new LinkedHashMap<>();
  private int connecting;
  private long lastReturnNanos = System.nanoTime();
  private boolean closed;

  /**
   * Creates a pool without connecting.
   *
   * @param size how many connections are opened without a wait, and are kept while they are idle
   * @param maxUsers says how many users a connection can have at once
   */
  ConnectionPool(ConnectionUse use, int size, ToIntFunction<CuttableConnection> maxUsers) {
    this.use = use;
    this.size = size;
    this.maxUsers = maxUsers;
  }

  /**
   * Returns a connection that the caller must {@link #giveBack}, or throws if it cannot connect.
   */
  CuttableConnection take(Supplier<CuttableConnection> connect) {
    CuttableConnection kept = takeOrReserve();
    if (kept != null) {
      return kept;
    }
    CuttableConnection fresh = null;
    boolean added;
    try {
      fresh = connect.get();
    } finally {
      added = endReservation(fresh);
    }
    if (!added) {
      fresh.connection().abort(use.closeMillis);
      throw closedError();
    }
    return fresh;
  }

  /** Returns null if the caller is to open a connection. */
  private @Nullable CuttableConnection takeOrReserve() {
    long began = System.nanoTime();
    lock.lock();
    try {
      while (!closed) {
        users.keySet().removeIf(connection -> !connection.isOpen());
        for (Map.Entry<CuttableConnection, Integer> each : users.entrySet()) {
          if (each.getValue() < maxUsers.applyAsInt(each.getKey())) {
            each.setValue(each.getValue() + 1);
            return each.getKey();
          }
        }
        long now = System.nanoTime();
        long left = PATIENCE.toNanos() - Math.min(now - began, now - lastReturnNanos);
        if (users.size() + connecting < size || left <= 0) {
          connecting++;
          return null;
        }
        changed.awaitNanos(left);
      }
      throw closedError();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("Connecting to the broker was interrupted.", e);
    } finally {
      lock.unlock();
    }
  }

  /** Adds the connection if there is one, and returns false if the pool was closed meanwhile. */
  private boolean endReservation(@Nullable CuttableConnection fresh) {
    lock.lock();
    try {
      connecting--;
      if (fresh != null && !closed) {
        users.put(fresh, 1);
      }
      changed.signalAll();
      return !closed;
    } finally {
      lock.unlock();
    }
  }

  /** Takes a connection back, whose user has closed its channels. */
  void giveBack(CuttableConnection connection) {
    boolean surplus;
    lock.lock();
    try {
      users.computeIfPresent(connection, (key, count) -> count - 1);
      surplus =
          users.values().stream().filter(count -> count == 0).count() > size
              && users.remove(connection, 0);
      lastReturnNanos = System.nanoTime();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    if (surplus) {
      connection.connection().abort(use.closeMillis);
    }
  }

  /** Closes the connections for good. Those in use are cut, because they may be blocked. */
  void close() {
    List<CuttableConnection> idle;
    lock.lock();
    try {
      closed = true;
      idle = users.keySet().stream().filter(it -> users.getOrDefault(it, 0) == 0).toList();
      idle.forEach(users::remove);
      users.keySet().forEach(CuttableConnection::cut);
      users.clear();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    idle.forEach(it -> it.connection().abort(use.closeMillis));
  }

  static GleanerException closedError() {
    return GleanerException.unreachable("The connection to the broker is closed.", null);
  }
}
