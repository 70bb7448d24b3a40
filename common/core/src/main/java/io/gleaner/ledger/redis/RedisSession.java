package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one known Redis process. One carries the commands, and also the {@link
 * Barriers} and the {@link Subscriptions} unless these need their own. The session is lost when any
 * of its connections breaks. This class is thread-safe.
 */
final class RedisSession {
  private final Connection connection;
  private final Supplier<CompletableFuture<Connection>> opener;
  private final SentinelPoll.Node node;
  private final ServerFacts facts;
  private final String brokenReason;
  private final Barriers barriers;
  private final Subscriptions subscriptions;

  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Set<SessionKeeper> users = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();

  /** Why the session has ended, or null while it is open. */
  private final AtomicReference<@Nullable String> endReason = new AtomicReference<>();

  /**
   * Creates a session, or throws a configuration error if the server is not safe for a ledger.
   *
   * @param opener opens a further connection to the same address
   */
  RedisSession(
      Connection connection,
      Supplier<CompletableFuture<Connection>> opener,
      Host address,
      ServerFacts facts,
      NodeFinder nodes) {
    this.connection = connection;
    this.opener = opener;
    this.node = new SentinelPoll.Node(address, facts.runId());
    this.facts = facts;
    this.brokenReason = "the connection to " + nodes.options() + " broke";
    Durability durability = Durability.of(facts, nodes.options().durability());
    this.barriers = new Barriers(this, connection, durability, nodes);
    this.subscriptions = new Subscriptions(this, connection);
  }

  /**
   * Opens the further connections, and completes with this session.
   *
   * @param shared true if many Jobs use the session. Redis closes a subscribed connection that has
   *     32 MB of pending replies, which they can reach together, so subscriptions get their own.
   */
  CompletableFuture<RedisSession> start(boolean shared) {
    adopt(connection);
    return CompletableFuture.allOf(
            barriers.prepare(facts.replicas()),
            shared ? subscriptions.moveToNewConnection() : CompletableFuture.completedFuture(true))
        .thenApply(opened -> this);
  }

  /** Returns the connection for commands. */
  Connection connection() {
    return connection;
  }

  Barriers barriers() {
    return barriers;
  }

  Subscriptions subscriptions() {
    return subscriptions;
  }

  SentinelPoll.Node node() {
    return node;
  }

  String runId() {
    return facts.runId();
  }

  /** Opens a further connection, which ends with this session. */
  CompletableFuture<Connection> openConnection() {
    return opener.get().thenApply(this::adopt);
  }

  private Connection adopt(Connection added) {
    connections.add(added);
    added.whenLost(() -> {
      if (connections.contains(added)) {
        lose(brokenReason);
      }
    });
    if (!isOpen()) {
      added.close();
    }
    return added;
  }

  /** Closes one of the further connections, without ending this session. */
  void closeConnection(Connection unused) {
    connections.remove(unused);
    unused.close();
  }

  /** Returns the longest {@link Connection#silenceNanos silence} of the connections. */
  long silenceNanos(long now) {
    return connections.stream().mapToLong(each -> each.silenceNanos(now)).max().orElse(0);
  }

  /** Keeps the server and proxies from closing connections that are idle. */
  void keepAlive(long now) {
    connections.forEach(each -> each.pingIfIdle(now));
  }

  /** Makes a keeper leave this session when it is lost, or at once if it has ended already. */
  void addUser(SessionKeeper keeper) {
    users.add(keeper);
    String reason = endReason.get();
    if (reason != null) {
      keeper.leave(this, reason);
    }
  }

  /** Forgets a keeper, and closes this session if it was the last. */
  void removeUser(SessionKeeper keeper) {
    if (users.remove(keeper) && users.isEmpty()) {
      lose(brokenReason);
    }
  }

  void forEachUser(Consumer<SessionKeeper> action) {
    users.forEach(action);
  }

  boolean isOpen() {
    return endReason.get() == null;
  }

  /** Runs an action when this session ends, before its keepers learn of that. */
  void whenClosed(Runnable action) {
    var _ = closed.thenRun(action);
  }

  /** Ends this session, and makes its keepers find another. */
  void lose(String reason) {
    if (endReason.compareAndSet(null, reason)) {
      closed.complete(null);
      users.forEach(keeper -> keeper.leave(this, reason));
      connections.forEach(Connection::close);
    }
  }

  /** Ends this session without telling its keepers. */
  void close() {
    users.clear();
    lose(brokenReason);
  }
}
