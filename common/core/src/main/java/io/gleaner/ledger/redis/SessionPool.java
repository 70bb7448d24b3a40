package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.ServerUnavailableException;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one client: at most one {@link RedisSession} for each node, which any number
 * of {@link Link}s use. It drops a session whose reply is overdue. This class is thread-safe.
 */
final class SessionPool implements AutoCloseable {
  private static final Duration FAILOVER_CHECK_INTERVAL = Duration.ofSeconds(3);

  final RedisOptions options;

  private final boolean shared;
  private final SessionKeeper firstKeeper;
  private final Map<Integer, SessionKeeper> keepersBySlot = new ConcurrentHashMap<>();

  /** The sessions that are open or being opened. */
  private final Map<Host, CompletableFuture<RedisSession>> sessions = new ConcurrentHashMap<>();

  /** Every link has these two reasons in its life, and a stack trace for each would be costly. */
  final GleanerException notConnectedYet;

  final GleanerException linkIsClosed = closedError();

  private final RedisErrors errors;
  private final ReplyTimeout timeout;
  private final AtomicInteger handshakeTimeouts = new AtomicInteger();
  private final ScheduledExecutorService timer;

  private volatile NodeFinder nodes;
  private volatile boolean isCluster;
  private volatile boolean closed;

  /** The silence that has ended a session, until the next session begins; otherwise null. */
  private volatile @Nullable Silence silence;

  private record Silence(String runId, long nanos) {}

  /**
   * Prepares to connect.
   *
   * @param first the keys of the first link, which must be open before any other is requested
   * @param shared true if links to other keys may follow
   */
  SessionPool(NodeFinder nodes, ScheduledExecutorService timer, JobKeys first, boolean shared) {
    this.nodes = nodes;
    this.options = nodes.options();
    this.notConnectedYet = GleanerException.unreachable(options + " is not connected yet", null);
    this.errors = new RedisErrors(options.toString());
    this.timeout = new ReplyTimeout(options.timeout());
    this.timer = timer;
    this.shared = shared;
    this.firstKeeper = new SessionKeeper(this, first.named("job"));
  }

  /** Opens a link. It waits for Redis only if it is not yet known which node holds the keys. */
  Link link(JobKeys keys) {
    SessionKeeper keeper = keeperOf(keys);
    Link link = new Link(this, keeper, keys);
    try {
      keeper.add(link);
      if (closed) {
        throw translate(closedError());
      }
      return link;
    } catch (RuntimeException e) {
      link.close();
      throw e;
    }
  }

  boolean isCluster() {
    return isCluster;
  }

  private SessionKeeper keeperOf(JobKeys keys) {
    if (!isCluster) {
      return firstKeeper;
    }
    byte[] key = keys.named("job");
    return keepersBySlot.computeIfAbsent(
        SlotHash.getSlot(key), slot -> new SessionKeeper(this, key));
  }

  /** Finds or opens the session of the node that holds a key. A failure is not retried here. */
  CompletableFuture<RedisSession> find(byte[] key) {
    // This may read a file on a slow filesystem, so no lock may be held.
    nodes = nodes.current();
    return nodes
        .follow(isCluster ? connectedNodes() : List.of(), node -> sessionAt(node, key))
        .whenComplete((found, error) -> {
          TwoPrimariesException.warnIfCauseOf(error);
          if (GleanerException.behind(error, TimeoutException.class) != null) {
            handshakeTimeouts.incrementAndGet();
          }
        });
  }

  private List<Host> connectedNodes() {
    return sessions.entrySet().stream()
        .filter(each -> each.getValue().isDone())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Fails with the MOVED error of Redis if another node of a cluster holds the key. */
  private CompletableFuture<RedisSession> sessionAt(Host node, byte[] key) {
    CompletableFuture<RedisSession> fresh = new CompletableFuture<>();
    CompletableFuture<RedisSession> known = sessions.putIfAbsent(node, fresh);
    if (known != null) {
      return known.thenCompose(it -> it.connection().checkHolds(key).thenApply(here -> it));
    }
    var _ =
        open(node)
            .thenCompose(connection -> watchedHandshake(node, connection, key))
            .whenComplete((session, error) -> {
              if (error == null) {
                session.whenClosed(() -> sessions.remove(node, fresh));
                fresh.complete(begin(session));
                if (closed) {
                  session.close();
                }
              } else {
                sessions.remove(node, fresh);
                fresh.completeExceptionally(error);
              }
            });
    return fresh;
  }

  /** Opens a connection unless this pool is closed, when the Redis client may be unusable. */
  private synchronized CompletableFuture<Connection> open(Host node) {
    try {
      return closed
          ? CompletableFuture.failedFuture(closedError())
          : nodes.open(node, Duration.ofNanos(handshakeNanos()));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Closes the connection if the handshake fails, or if Redis falls silent before it is done. */
  private CompletableFuture<RedisSession> watchedHandshake(
      Host node, Connection connection, byte[] key) {
    connection.reportRepliesTo(timeout);
    CompletableFuture<RedisSession> handshake =
        connection
            .checkHolds(key)
            .thenCombine(connection.info(), (here, info) -> info)
            .thenCombine(connection.config(), ServerFacts::of)
            .thenCompose(facts -> session(node, connection, facts));
    watchHandshake(connection, handshake);
    return handshake.whenComplete((fresh, error) -> {
      if (error != null) {
        connection.close();
      }
    });
  }

  private CompletableFuture<RedisSession> session(
      Host node, Connection connection, ServerFacts facts) {
    RedisSession session = new RedisSession(connection, () -> open(node), node, facts, nodes);
    if (facts.isCluster() && shared && !isCluster) {
      keepersBySlot.put(SlotHash.getSlot(firstKeeper.key), firstKeeper);
      isCluster = true;
    }
    return RequiredCommands.checkBarrier(connection, facts, options.durability())
        .thenCompose(checked -> session.start(shared));
  }

  private void watchHandshake(Connection connection, CompletableFuture<RedisSession> handshake) {
    if (connection.silenceNanos(System.nanoTime()) >= handshakeNanos()) {
      handshake.completeExceptionally(new TimeoutException());
    } else if (!handshake.isDone()) {
      checkLater(() -> watchHandshake(connection, handshake));
    }
  }

  private long handshakeNanos() {
    // Where another node may have taken over, waiting longer for this one would delay the failover.
    boolean onlyNode = !options.sentinels() && options.nodes().size() == 1 && !isCluster;
    return timeout.handshakeNanos(System.nanoTime(), onlyNode ? handshakeTimeouts.get() : 0);
  }

  private RedisSession begin(RedisSession fresh) {
    handshakeTimeouts.set(0);
    Silence last = silence;
    silence = null;
    if (last != null && last.runId.equals(fresh.runId())) {
      // Redis was alive all along, so the same timeout might fail the same requests again.
      timeout.answeredAfter(last.nanos, System.nanoTime());
    }
    watch(fresh);
    watchForFailover(fresh);
    return fresh;
  }

  /**
   * Checks periodically for an overdue reply, and drops the session if there is one. The late reply
   * can then never arrive.
   */
  private void watch(RedisSession watched) {
    if (!watched.isOpen()) {
      return;
    }
    long now = System.nanoTime();
    long limit = timeout.nanos(now);
    if (watched.silenceNanos(now) > limit) {
      silence = new Silence(watched.runId(), limit);
      watched.lose(options + " gave no answer for " + TimeUnit.NANOSECONDS.toMillis(limit) + " ms");
    } else {
      if (shared) {
        watched.keepAlive(now);
      }
      checkLater(() -> watch(watched));
    }
  }

  /** Checks periodically, while the session lasts, that the sentinels still name its node. */
  private void watchForFailover(RedisSession watched) {
    FailoverGuard guard = watched.barriers().guard();
    if (watched.isOpen() && guard != null) {
      schedule(
          () -> {
            var _ = guard.check().whenComplete((done, error) -> watchForFailover(watched));
          },
          FAILOVER_CHECK_INTERVAL);
    }
  }

  private void checkLater(Runnable check) {
    schedule(check, options.timeout().dividedBy(4));
  }

  /** Runs a task on the client's timer, unless the client is closed first. */
  void schedule(Runnable task, Duration delay) {
    try {
      var _ = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The client has been closed, so nothing is left to watch or to reconnect.
    }
  }

  /** Returns the least pause before reconnecting, which spreads the clients of a slow server. */
  Duration reconnectPause(double random) {
    return Duration.ofNanos(
        silence == null ? 0 : timeout.reconnectPause(System.nanoTime(), random));
  }

  GleanerException translate(Throwable error) {
    return ServerUnavailableException.ifTransient(options.toString(), errors.translate(error));
  }

  /** Blocks until a future completes, and throws its failure as a {@link GleanerException}. */
  <T> T await(CompletableFuture<T> answer) {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw translate(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw errors.translate(new TimeoutException());
    }
  }

  /** Gives up all sessions and attempts to connect, whatever their state, and connects anew. */
  void restart(NodeFinder fresh) {
    nodes = fresh;
    String reason = "the connection to " + options + " is renewed, because the heap was full";
    List<CompletableFuture<RedisSession>> old = List.copyOf(sessions.values());
    sessions.clear();
    GleanerException error = GleanerException.unreachable(reason, null);
    firstKeeper.restart(error);
    keepersBySlot.values().forEach(keeper -> keeper.restart(error));
    for (CompletableFuture<RedisSession> session : old) {
      session.completeExceptionally(error);
      var _ = session.thenAccept(RedisSession::close);
    }
  }

  static GleanerException closedError() {
    return GleanerException.unreachable("the ledger is closed", null);
  }

  /** Closes all connections and links without waiting. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    for (CompletableFuture<RedisSession> session : sessions.values()) {
      var _ = session.thenAccept(RedisSession::close);
    }
    firstKeeper.closeLinks();
    keepersBySlot.values().forEach(SessionKeeper::closeLinks);
  }
}
