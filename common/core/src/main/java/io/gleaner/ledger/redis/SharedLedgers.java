package io.gleaner.ledger.redis;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Reaches the ledgers of many Jobs, and their {@link JobIndex}, over one connection. That
 * connection is made on first use, and then replaced whenever it breaks. In a Redis Cluster, where
 * Jobs lie on different nodes, each ledger has a connection of its own while it is open.
 *
 * <p>These ledgers receive no hints about their Jobs, and their barriers do not notice that Redis
 * has lost confirmed writes. A worker therefore uses {@link #connect}.
 *
 * <p>This class is thread-safe.
 */
public final class SharedLedgers implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  private final RedisLedgers owner;
  private final ReentrantLock connecting = new ReentrantLock();
  private volatile @Nullable Shared shared;
  private volatile boolean closed;

  private record Shared(SessionKeeper keeper, JobIndex index, boolean isCluster) {}

  /** Prepares to connect, and throws a configuration error if the URI is invalid. */
  public SharedLedgers(ServerUri uri, String clientName) {
    owner = new RedisLedgers(RedisOptions.of(uri.initial(), clientName), uri);
  }

  /** Returns the index, or throws as {@link RedisLedgers#connect(String)} does. */
  public JobIndex index() {
    return connected().index;
  }

  /**
   * Returns the ledger of one Job, which the caller closes. Throws as {@link
   * RedisLedgers#connect(String)} does.
   *
   * @param uid the uid that all requests name, or empty if the ledger is only read
   */
  public RedisLedger ledger(String job, String uid) {
    Shared current = connected();
    JobKeys keys = new JobKeys(job);
    if (!current.isCluster) {
      return new RedisLedger(job, uid, keys, current.keeper, () -> {});
    }
    SessionKeeper own = owner.keeper(keys);
    return new RedisLedger(job, uid, keys, own, () -> owner.release(own));
  }

  /**
   * Connects to one Job's ledger as {@link RedisLedgers#connect(String)} does. The connection is
   * the caller's own, and shares only the threads.
   */
  public RedisLedger connect(String job) {
    return owner.connect(job);
  }

  /** Throws unless Redis answers. */
  public void check() {
    SessionKeeper keeper = connected().keeper;
    var _ = keeper.await(keeper.call(it -> it.connection().info("server")));
  }

  /** Finds all Jobs, and needs the same permissions as {@link RedisLedgers#list}. */
  public JobListing scan() {
    return owner.scan();
  }

  private Shared connected() {
    Shared known = shared;
    if (known != null) {
      return known;
    }
    try {
      connecting.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("Interrupted while connecting to Redis.", e);
    }
    try {
      known = shared == null ? open() : shared;
      shared = known;
      return known;
    } finally {
      connecting.unlock();
    }
  }

  private Shared open() {
    if (closed) {
      throw GleanerException.unreachable("the ledger is closed", null);
    }
    SessionKeeper keeper = owner.keeper(new JobKeys(JobIndex.KEYSPACE));
    try {
      String cluster =
          keeper.await(keeper.call(it -> it.connection().info())).get("cluster_enabled");
      return new Shared(keeper, new JobIndex(keeper), Objects.equals(cluster, "1"));
    } catch (RuntimeException e) {
      owner.release(keeper);
      throw e;
    }
  }

  /** Closes every connection. */
  @Override
  public void close() {
    closed = true;
    boolean interrupted = Thread.interrupted();
    try {
      // The first connection takes a while to set up, before it counts as being opened.
      if (connecting.tryLock(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        connecting.unlock();
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    owner.quiesce(CLOSE_TIMEOUT);
    owner.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
