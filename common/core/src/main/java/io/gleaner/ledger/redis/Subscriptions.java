package io.gleaner.ledger.redis;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one session. Redis knows a channel for as long as any link listens to it.
 *
 * <p>A user may lack the permission for UNSUBSCRIBE. Its unused channels are then dropped by
 * replacing the connection, once there are many of them. This class is thread-safe.
 */
final class Subscriptions {
  static final int MAX_UNUSED_CHANNELS = 1_000;

  private final RedisSession session;
  private final Map<String, Channel> channels = new ConcurrentHashMap<>();
  private volatile Connection connection;
  private boolean mayUnsubscribe = true;
  private int unused;

  /**
   * One listener to a channel.
   *
   * @param onGap is run when messages may have been missed that a later command has not seen
   */
  record Subscription(String channel, Consumer<String> onMessage, Runnable onGap) {}

  private static final class Channel {
    final List<Subscription> listeners = new CopyOnWriteArrayList<>();
    CompletableFuture<@Nullable Void> confirmed = CompletableFuture.completedFuture(null);
  }

  /** Begins on the connection that carries the session's commands. */
  Subscriptions(RedisSession session, Connection commands) {
    this.session = session;
    this.connection = commands;
    receiveFrom(commands);
  }

  /** Adds a listener, and completes when Redis has confirmed the subscription. */
  CompletableFuture<@Nullable Void> add(Subscription listener) {
    CompletableFuture<@Nullable Void> confirmed;
    synchronized (this) {
      Channel channel = channels.computeIfAbsent(listener.channel, name -> new Channel());
      channel.listeners.add(listener);
      if (channel.listeners.size() == 1 || channel.confirmed.isCompletedExceptionally()) {
        channel.confirmed = connection.subscribe(listener.channel);
      }
      confirmed = channel.confirmed;
    }
    // Commands on another connection can overtake the subscription.
    return connection == session.connection() ? confirmed : confirmed.thenRun(listener.onGap);
  }

  /** Removes a listener, without waiting for Redis. */
  synchronized void remove(Subscription listener) {
    Channel channel = channels.get(listener.channel);
    if (channel == null || !channel.listeners.remove(listener) || !channel.listeners.isEmpty()) {
      return;
    }
    channels.remove(listener.channel);
    if (!session.isOpen()) {
      return;
    }
    if (mayUnsubscribe) {
      connection.unsubscribe(listener.channel).exceptionally(refused -> leftSubscribed());
    } else {
      leftSubscribed();
    }
  }

  private synchronized @Nullable Void leftSubscribed() {
    mayUnsubscribe = false;
    // After a failure, the next attempt comes when as many channels have been left again.
    if (++unused % MAX_UNUSED_CHANNELS == 0 && session.isOpen()) {
      var _ = moveToNewConnection();
    }
    return null;
  }

  /** Moves the subscriptions to a new connection that carries nothing else. */
  CompletableFuture<@Nullable Void> moveToNewConnection() {
    return session
        .openConnection()
        .thenCompose(fresh -> {
          Connection old = connection;
          receiveFrom(fresh);
          return subscribeAllOn(fresh).handle((done, refused) -> retire(old));
        });
  }

  private synchronized CompletableFuture<?> subscribeAllOn(Connection fresh) {
    connection = fresh;
    channels.forEach((name, channel) -> channel.confirmed = fresh.subscribe(name));
    return CompletableFuture.allOf(
        channels.values().stream().map(it -> it.confirmed).toArray(CompletableFuture[]::new));
  }

  private @Nullable Void retire(Connection old) {
    if (old != session.connection()) {
      session.closeConnection(old);
    }
    channels.values().forEach(channel -> channel.listeners.forEach(it -> it.onGap.run()));
    return null;
  }

  private void receiveFrom(Connection source) {
    source.onMessage((name, message) -> {
      Channel channel = channels.get(name);
      if (channel != null && source == connection) {
        channel.listeners.forEach(it -> it.onMessage.accept(message));
      }
    });
  }
}
