package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.ServerUnavailableException;
import io.gleaner.ledger.DiscardedWork;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.ScaleMessage;
import io.gleaner.ledger.redis.RedisSession.StartedBarrier;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a {@link RedisSession}, and reconnects with exponential backoff when it is lost. Calls
 * in flight fail with their session and are not resent. Listeners are notified of the loss before
 * they receive anything from the next session.
 */
final class SessionKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);
  private static final ExponentialBackoff BACKOFF =
      new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(5));
  private static final int FAILOVER_CHECK_SECONDS = 3;

  final JobKeys keys;
  final RedisOptions options;

  /**
   * The Job's most recent successful barrier in any session, used to detect that Redis has lost
   * writes.
   */
  final AtomicReference<@Nullable StartedBarrier> latestBarrier = new AtomicReference<>();

  private final RedisErrors errors;
  private final ReplyTimeout timeout;
  private final AtomicInteger handshakeTimeouts = new AtomicInteger();
  private final ScheduledExecutorService timer;
  private final List<Ledger.Hints> listeners = new CopyOnWriteArrayList<>();

  /**
   * The session in which the last barrier was requested or, before any barrier, in which the first
   * reply arrived. A barrier in a different session is void.
   */
  private final AtomicReference<@Nullable RedisSession> lastBarrierSession =
      new AtomicReference<>();

  private volatile NodeFinder nodes;
  private @Nullable RedisSession session;
  private GleanerException unavailableReason;
  private boolean closed;
  private int failures;
  private long lastSilenceNanos;

  /**
   * The run id of the Redis process whose silence ended the last session, or null. That process
   * still has the scripts, and sending them again would add to its load.
   */
  private volatile @Nullable String silentRunId;

  SessionKeeper(NodeFinder nodes, JobKeys keys, ScheduledExecutorService timer) {
    this.nodes = nodes.current();
    this.keys = keys;
    this.options = nodes.options();
    this.errors = new RedisErrors(options.toString());
    this.timeout = new ReplyTimeout(options.timeout());
    this.timer = timer;
    this.unavailableReason = GleanerException.unreachable(options + " is not connected yet", null);
  }

  /**
   * Makes the first connection, or throws. It waits for as long as the sentinels name two
   * primaries.
   */
  void open() {
    boolean connected = false;
    while (!connected) {
      connected =
          await(
              start()
                  .thenApply(done -> true)
                  .exceptionallyCompose(error ->
                      RedisErrors.unwrapped(error) instanceof TwoPrimariesException
                          ? CompletableFuture.completedFuture(false)
                          : CompletableFuture.failedFuture(error)));
    }
  }

  /**
   * Connects, checks the server, loads the scripts and subscribes to hints. A failure is returned
   * to the caller and not retried here.
   */
  private CompletableFuture<@Nullable Void> start() {
    return nodes
        .follow(node -> opened(node, connection -> handshake(node, connection)))
        .whenComplete((fresh, error) -> TwoPrimariesException.warnIfCauseOf(error))
        .thenAccept(this::up);
  }

  private CompletableFuture<RedisSession> handshake(Host node, Connection connection) {
    connection.reportRepliesTo(timeout);
    CompletableFuture<Map<String, String>> info =
        connection.checkHoldsKeys(keys).thenCombine(connection.info(), (here, facts) -> facts);
    CompletableFuture<Map<String, String>> config = connection.config();
    String known = silentRunId;
    CompletableFuture<@Nullable Void> loaded =
        known == null
            ? connection.load(keys.scripts())
            : info.thenCompose(fields ->
                connection.load(known.equals(fields.get("run_id")) ? List.of() : keys.scripts()));
    CompletableFuture<@Nullable Void> subscribed =
        connection.subscribe(keys.named("hints"), this::onHint);
    // Check the server's facts first, because they may explain why the other commands failed.
    return info.thenCombine(config, ServerFacts::of)
        .thenCompose(facts ->
            CompletableFuture.allOf(loaded, subscribed)
                .thenCompose(done -> session(node, connection, facts)));
  }

  private CompletableFuture<RedisSession> session(
      Host node, Connection connection, ServerFacts facts) {
    DurabilityPolicy policy = options.durability();
    Durability durability = Durability.of(facts, policy);
    boolean guarded = options.sentinels() && policy.usesReplicas();
    Function<Connection, CompletableFuture<RedisSession>> session =
        second -> {
          FailoverGuard guard =
              guarded
                  ? new FailoverGuard(nodes, new SentinelPoll.Node(node, facts.runId()), second)
                  : null;
          return new RedisSession(connection, second, facts.runId(), durability, guard, this)
              .checked();
        };
    // A slow sync or a stalled replica blocks all later commands on the waiting connection, so such
    // barriers get their own.
    boolean separate =
        guarded
            || durability == Durability.WAITAOF_SEPARATE_CONNECTION
            || policy.wanted(facts.replicas()) > 0;
    return RequiredCommands.checkBarrier(connection, facts, policy)
        .thenCompose(checked -> separate ? opened(node, session) : session.apply(connection));
  }

  /**
   * Opens a connection and passes it to {@code use}. Closes the connection if that fails, or if
   * Redis falls silent before it is done.
   */
  private CompletableFuture<RedisSession> opened(
      Host node, Function<Connection, CompletableFuture<RedisSession>> use) {
    return nodes
        .open(node, Duration.ofNanos(handshakeNanos()))
        .thenCompose(connection -> {
          CompletableFuture<RedisSession> handshake = use.apply(connection);
          watchHandshake(connection, handshake);
          return handshake.whenComplete((fresh, error) -> {
            if (RedisErrors.needsReconnect(error)) {
              // The scripts may have been flushed.
              silentRunId = null;
            }
            if (error != null) {
              connection.close();
            }
          });
        });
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
    boolean onlyNode = !options.sentinels() && options.nodes().size() == 1;
    return timeout.handshakeNanos(System.nanoTime(), onlyNode ? handshakeTimeouts.get() : 0);
  }

  private void checkLater(Runnable check) {
    long quarter = Math.max(1, options.timeout().toMillis() / 4);
    var _ = timer.schedule(check, quarter, TimeUnit.MILLISECONDS);
  }

  /**
   * Makes a call on the current session, or fails at once if there is none. Every failure is
   * translated to a {@link GleanerException}.
   */
  <T> CompletableFuture<T> call(Function<RedisSession, CompletableFuture<T>> call) {
    RedisSession current;
    synchronized (this) {
      if (session == null) {
        return CompletableFuture.failedFuture(translate(unavailableReason));
      }
      current = session;
    }
    return call.apply(current)
        .handle((value, error) -> {
          if (error != null) {
            throw translate(error);
          }
          lastBarrierSession.compareAndSet(null, current);
          return value;
        });
  }

  private GleanerException translate(Throwable error) {
    return ServerUnavailableException.ifTransient(options.toString(), errors.translate(error));
  }

  /**
   * Blocks until the reply arrives or the call fails. No timeout is needed here, because a
   * connection with an overdue reply is closed.
   */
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

  /**
   * Runs a durability barrier. The first barrier after a reconnect always fails, because changes
   * confirmed on the old connection may have been lost. The failure makes the caller repeat its
   * requests.
   */
  CompletableFuture<@Nullable Void> barrier() {
    return call(current -> {
      RedisSession before = lastBarrierSession.getAndSet(current);
      if (before != null && before != current) {
        return CompletableFuture.failedFuture(
            GleanerException.unreachable(
                "the latest writes are not confirmed as durable: the connection was lost since the previous barrier",
                null));
      }
      return current.pass();
    });
  }

  synchronized void subscribe(Ledger.Hints listener) {
    listeners.add(listener);
    if (session != null) {
      listener.connected();
    }
  }

  void unsubscribe(Ledger.Hints listener) {
    listeners.remove(listener);
  }

  /** Closes the connection without waiting. The listeners receive no further notifications. */
  @Override
  public void close() {
    RedisSession last;
    synchronized (this) {
      closed = true;
      unavailableReason = GleanerException.unreachable("the ledger is closed", null);
      last = session;
      session = null;
    }
    if (last != null) {
      last.close();
    }
  }

  private synchronized void up(RedisSession fresh) {
    if (closed) {
      fresh.close();
      return;
    }
    session = fresh;
    failures = 0;
    handshakeTimeouts.set(0);
    if (fresh.runId().equals(silentRunId)) {
      // Redis was alive all along, so the same timeout might fail the same requests again.
      timeout.answeredAfter(lastSilenceNanos, System.nanoTime());
    }
    silentRunId = null;
    listeners.forEach(Ledger.Hints::connected);
    fresh.whenLost(() -> lost(fresh, "the connection to " + options + " broke"));
    watch(fresh);
    watchForFailover(fresh);
  }

  /** Checks periodically, while the session lasts, that the sentinels still name its node. */
  private synchronized void watchForFailover(RedisSession watched) {
    FailoverGuard guard = watched.guard();
    if (session == watched && guard != null) {
      Runnable check =
          () -> {
            var _ = guard.check().whenComplete((done, error) -> watchForFailover(watched));
          };
      var _ = timer.schedule(check, FAILOVER_CHECK_SECONDS, TimeUnit.SECONDS);
    }
  }

  /**
   * Checks periodically for an overdue reply, and drops the connection if there is one. The late
   * reply can then never arrive.
   */
  private synchronized void watch(RedisSession watched) {
    if (session != watched) {
      return;
    }
    long now = System.nanoTime();
    long limit = timeout.nanos(now);
    if (watched.silenceNanos(now) > limit) {
      silentRunId = watched.runId();
      lastSilenceNanos = limit;
      lost(
          watched, options + " gave no answer for " + TimeUnit.NANOSECONDS.toMillis(limit) + " ms");
    } else {
      checkLater(() -> watch(watched));
    }
  }

  private synchronized void lost(RedisSession gone, String reason) {
    if (closed || session != gone) {
      return;
    }
    session = null;
    unavailableReason = GleanerException.unreachable(reason, null);
    LOG.debug("{}; connecting again", reason);
    listeners.forEach(listener -> listener.disconnected(reason));
    gone.close();
    connectLater();
  }

  private void connectLater() {
    double random = ThreadLocalRandom.current().nextDouble();
    long backoff = BACKOFF.after(failures + 1, random).toNanos();
    long spread = silentRunId == null ? 0 : timeout.reconnectPause(System.nanoTime(), random);
    var _ = timer.schedule(this::connect, Math.max(backoff, spread), TimeUnit.NANOSECONDS);
  }

  /**
   * Reconnects unless this keeper is closed, in which case the Redis client can no longer be used.
   */
  private void connect() {
    // This may read a file on a slow filesystem, so callers must not have to wait for it.
    nodes = nodes.current();
    synchronized (this) {
      if (!closed) {
        var _ = start().exceptionally(this::failed);
      }
    }
  }

  private synchronized @Nullable Void failed(Throwable error) {
    if (!closed) {
      failures++;
      if (GleanerException.behind(error, TimeoutException.class) != null) {
        handshakeTimeouts.incrementAndGet();
      }
      unavailableReason = errors.translate(error);
      LOG.debug("cannot connect: {}", unavailableReason.getMessage());
      connectLater();
    }
    return null;
  }

  private void onHint(String hint) {
    String[] words = hint.split(" ", 2);
    switch (words[0]) {
      case "changed" -> listeners.forEach(Ledger.Hints::changed);
      case "freed" -> listeners.forEach(each -> each.freed(Long.parseLong(words[1])));
      case "offered" -> listeners.forEach(Ledger.Hints::offered);
      case "straggler" -> listeners.forEach(each -> each.straggler(Long.parseLong(words[1])));
      case "discarded" ->
          DiscardedWork.parse(words[1])
              .ifPresent(work -> listeners.forEach(each -> each.discarded(work)));
      case "scale" ->
          ScaleMessage.parse(words[1])
              .ifPresent(message -> listeners.forEach(each -> each.scaling(message)));
      default -> LOG.debug("an unknown hint: {}", hint);
    }
  }
}
