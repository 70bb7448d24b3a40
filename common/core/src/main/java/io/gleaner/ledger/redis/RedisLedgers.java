package io.gleaner.ledger.redis;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.Finding;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.HeapWatch;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens ledgers in one Redis server. They share two daemon threads, one for network I/O and one for
 * timers.
 */
public final class RedisLedgers implements AutoCloseable {
  private final RedisOptions options;
  private final @Nullable ServerUri server;
  private final ScheduledExecutorService timers =
      new ScheduledThreadPoolExecutor(1, DaemonThreads.named("gleaner-ledger-timer"));
  private volatile LettuceClient client;

  /** Used only on the timer's thread. */
  private HeapWatch heap = new HeapWatch();

  private final Set<SessionPool> open = ConcurrentHashMap.newKeySet();

  /** Creates a client for the server, without connecting yet. */
  public RedisLedgers(RedisOptions options) {
    this(options, null);
  }

  /** Creates a client that takes its login from {@code server}, unless that is null. */
  RedisLedgers(RedisOptions options, @Nullable ServerUri server) {
    this.options = options;
    this.server = server;
    this.client = new LettuceClient(options, server);
  }

  /**
   * Makes this client start afresh whenever the heap has been full, which its program may survive.
   */
  void outlastFullHeaps() {
    var _ = timers.scheduleWithFixedDelay(this::renewAfterFullHeap, 1, 1, TimeUnit.SECONDS);
  }

  private void renewAfterFullHeap() {
    try {
      if (heap.hasBeenFull()) {
        HeapWatch.awaitRoom();
        HeapWatch next = new HeapWatch();
        LettuceClient old = renew();
        DaemonThreads.start("gleaner-ledger-close", old::close);
        heap = next;
      }
    } catch (OutOfMemoryError _) {
      // The next round tries again.
    }
  }

  /** Moves all pools to a new client, and returns the old one. */
  private synchronized LettuceClient renew() {
    LettuceClient old = client;
    if (!timers.isShutdown()) {
      client = new LettuceClient(options, server);
      open.forEach(pool -> pool.restart(client.nodes));
    }
    return old;
  }

  /**
   * Connects to one Job's ledger with the default options. Closing the ledger also closes its
   * client and threads. A Job that an older version stored is upgraded first.
   *
   * @throws io.gleaner.failure.GleanerException a transient error if Redis cannot be reached; a
   *     configuration error if Redis refuses the caller or is not safe for a ledger, or if the Job
   *     was stored by a newer version or is still in use by an older one
   */
  public static RedisLedger connect(ServerUri uri, String job, String clientName) {
    return connect(uri, job, clientName, false, UpgradeListener.NONE);
  }

  /** Connects as {@link #connect(ServerUri, String, String)} does, with a fixed login. */
  public static RedisLedger connect(URI uri, String job, String clientName) {
    return connect(ServerUri.fixed(uri), job, clientName);
  }

  /**
   * Connects as {@link #connect(URI, String, String)} does, and reports on the upgrade.
   *
   * @param alone true if the caller has just started this Redis under a new password, so that an
   *     upgrade need not wait for the leases of earlier workers
   */
  public static RedisLedger connect(
      ServerUri uri, String job, String clientName, boolean alone, UpgradeListener listener) {
    return upgraded(job, RedisKeyspace.connect(uri, job, clientName), alone, listener);
  }

  /** Connects to the ledger of a Job without upgrading it, for a caller that only reads. */
  public static RedisLedger connectToRead(URI uri, String job, String clientName) {
    RedisKeyspace keys = RedisKeyspace.connect(ServerUri.fixed(uri), job, clientName);
    return new RedisLedger(job, "", keys.link(), keys::close);
  }

  /** Reads the basic facts of a Job of any version without changing it; empty if there is none. */
  public static Optional<StoredJob> peek(URI uri, String job, String clientName) {
    try (RedisKeyspace keys = RedisKeyspace.connect(ServerUri.fixed(uri), job, clientName)) {
      return StoredJob.read(keys.link());
    }
  }

  /**
   * Reads the basic facts of all Jobs without changing them, and returns them by name. The user
   * needs the command SCAN, and in a cluster also CLUSTER NODES.
   */
  public static SortedMap<String, ListedJob> list(URI uri, String clientName) {
    try (RedisLedgers own = new RedisLedgers(RedisOptions.of(uri, clientName))) {
      return own.scan().jobs();
    }
  }

  JobListing scan() {
    return JobScan.run(client.nodes.current());
  }

  /** Upgrades the Job in a keyspace, and returns a ledger that owns the keyspace. */
  static RedisLedger upgraded(
      String job, RedisKeyspace keys, boolean alone, UpgradeListener listener) {
    try {
      new LedgerUpgrade(keys.link(), job, alone, listener).run();
      return new RedisLedger(job, "", keys.link(), keys::close);
    } catch (RuntimeException e) {
      keys.close();
      throw e;
    }
  }

  /**
   * Returns every problem that makes the server unfit for ledgers, now or soon. Connecting reports
   * only the first such problem. Throws a {@link io.gleaner.failure.GleanerException} if the server
   * cannot be queried.
   */
  public static List<Finding> examine(URI uri, InstantSource clock) {
    RedisOptions options = RedisOptions.of(uri, "gleaner-doctor");
    try (RedisLedgers own = new RedisLedgers(options)) {
      DurabilityPolicy policy = options.durability();
      return own.client
          .nodes
          .follow(node ->
              own.client
                  .nodes
                  .open(node, options.timeout())
                  .thenCompose(it -> Examination.of(it, policy, clock))
                  .orTimeout(options.timeout().toMillis(), TimeUnit.MILLISECONDS))
          .join();
    } catch (CompletionException e) {
      throw new RedisErrors(options.toString()).translate(e);
    }
  }

  /**
   * Opens a connection of its own to one Job's ledger. Throws as {@link #connect(URI, String,
   * String)} does.
   */
  public RedisLedger connect(String job) {
    return upgraded(job, ownConnection(job), false, UpgradeListener.NONE);
  }

  /** Connects to the keys of a name, and subscribes to their hints. */
  RedisKeyspace ownConnection(String name) {
    JobKeys keys = new JobKeys(name);
    SessionPool pool = pool(keys, /* shared= */ false);
    Runnable closing =
        () -> {
          open.remove(pool);
          pool.close();
        };
    try {
      Link link = pool.link(keys);
      link.await(link.receiveHints());
      return new RedisKeyspace(link, closing);
    } catch (RuntimeException e) {
      closing.run();
      throw e;
    }
  }

  /** Returns a pool that has not connected yet, and that is closed with this client. */
  SessionPool pool(JobKeys first, boolean shared) {
    SessionPool pool = new SessionPool(client.nodes, timers, first, shared);
    open.add(pool);
    return pool;
  }

  /** Closes the ledgers, and waits for the connections that are still being opened. */
  void quiesce(Duration limit) {
    open.forEach(SessionPool::close);
    client.nodes.client().awaitConnecting(limit);
  }

  /** Closes the client and every ledger that was opened here. */
  @Override
  public synchronized void close() {
    open.forEach(SessionPool::close);
    timers.shutdownNow();
    client.close();
  }
}
