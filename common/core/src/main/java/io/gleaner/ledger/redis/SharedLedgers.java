package io.gleaner.ledger.redis;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.GleanerException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Reaches the ledgers and queues of many Jobs, and their {@link JobIndex}, over the same few
 * connections. For each node of Redis, there is one for commands, one for hints, and one for
 * barriers if those must wait. They are made on first use, and replaced whenever they break.
 *
 * <p>Opening or closing a ledger starts no thread, and waits only for a subscription. In a Redis
 * Cluster, the first use of a hash slot asks which node holds it. This class is thread-safe.
 */
public final class SharedLedgers implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
  private static final JobKeys INDEX_KEYS = new JobKeys(JobIndex.KEYSPACE);

  private final URI address;
  private final String clientName;
  private final RedisLedgers owner;
  private final SessionPool pool;
  private final ReentrantLock connecting = new ReentrantLock();

  /** The clients of the other servers that keep queues. Null once this client is closed. */
  private @Nullable Map<URI, SharedLedgers> others = new HashMap<>();

  private volatile @Nullable Connected connected;

  /** The link of the index stays open, so that the pool reconnects even while it is unused. */
  private record Connected(Link link, JobIndex index) {}

  /** Prepares to connect, and throws a configuration error if the URI is invalid. */
  public SharedLedgers(ServerUri uri, String clientName) {
    this.address = uri.initial();
    this.clientName = clientName;
    this.owner = new RedisLedgers(RedisOptions.of(address, clientName), uri);
    this.pool = owner.pool(INDEX_KEYS, /* shared= */ true);
    owner.outlastFullHeaps();
  }

  /** Returns the index, or throws as {@link RedisLedgers#connect(String)} does. */
  public JobIndex index() {
    return connected().index;
  }

  /**
   * Returns the ledger of one Job, which the caller closes. Its listeners learn of connects and
   * disconnects, but receive no hints. Throws as {@link RedisLedgers#connect(String)} does.
   *
   * @param uid the uid that all requests name, or empty to learn it as {@link
   *     io.gleaner.ledger.Ledger} describes
   */
  public RedisLedger ledger(String job, String uid) {
    Link link = link(job);
    return new RedisLedger(job, uid, link, link::close);
  }

  /** Works like {@link #ledger}, and subscribes to the Job's hints while the ledger is open. */
  public RedisLedger ledgerWithHints(String job, String uid) {
    Link link = link(job);
    // A worker that began before the subscription would have to read its Job again after it.
    link.receiveHints().handle((done, error) -> true).join();
    return new RedisLedger(job, uid, link, link::close);
  }

  /**
   * Returns a ledger with hints for a Job that has not been read yet. Unlike the other methods, it
   * waits for Redis, and upgrades or refuses the Job as {@link RedisLedgers#connect(String)} does.
   */
  public RedisLedger connect(String job) {
    Link link = link(job);
    try {
      link.await(link.receiveHints());
    } catch (RuntimeException e) {
      link.close();
      throw e;
    }
    return RedisLedgers.upgraded(
        job, new RedisKeyspace(link, link::close), false, UpgradeListener.NONE);
  }

  /**
   * Returns a keyspace, which the caller closes. If {@code server} is not that of the ledgers, its
   * keyspaces share connections of their own. Throws as {@link RedisKeyspace#connect} does.
   */
  public RedisKeyspace keyspace(ServerUri server, String name) {
    Link link = clientOf(server).link(name);
    return new RedisKeyspace(link, link::close);
  }

  private synchronized SharedLedgers clientOf(ServerUri server) {
    if (others == null) {
      throw SessionPool.closedError();
    }
    return server.initial().equals(address)
        ? this
        : others.computeIfAbsent(server.initial(), uri -> new SharedLedgers(server, clientName));
  }

  /**
   * Returns whether a barrier of any ledger also covers the index. Throws as {@link #index} does.
   */
  public boolean haveOneServer() {
    connected();
    return !pool.isCluster();
  }

  /** Throws unless Redis answers. */
  public void check() {
    Link link = connected().link;
    link.await(link.call(it -> it.info("server")));
  }

  /** Finds all Jobs, and needs the same permissions as {@link RedisLedgers#list}. */
  public JobListing scan() {
    return owner.scan();
  }

  private Link link(String name) {
    JobKeys keys = new JobKeys(name);
    connected();
    return pool.link(keys);
  }

  private Connected connected() {
    Connected known = connected;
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
      known = connected;
      if (known == null) {
        Link link = pool.link(INDEX_KEYS);
        known = new Connected(link, new JobIndex(link));
        connected = known;
      }
      return known;
    } finally {
      connecting.unlock();
    }
  }

  /** Closes every connection. */
  @Override
  public void close() {
    takeOthers().forEach(SharedLedgers::close);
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

  private synchronized List<SharedLedgers> takeOthers() {
    List<SharedLedgers> taken = others == null ? List.of() : List.copyOf(others.values());
    others = null;
    return taken;
  }
}
