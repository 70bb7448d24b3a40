package io.gleaner.ledger.redis;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.DiscardedWork;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.ScaleMessage;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The access of one ledger or keyspace to its keys. It behaves like a connection of its own,
 * whether or not other links use the same {@link RedisSession}: it has its own listeners and
 * barriers, and closing it ends only its own calls and subscriptions.
 *
 * <p>Calls in flight fail with their session and are not resent. Listeners are notified of the loss
 * before they receive anything from the next session. This class is thread-safe.
 */
@SuppressWarnings("UndefinedEquals") // Each call has a future of its own, which equals only itself.
final class Link implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);
  private static final Duration CHECK_AGAIN_SOON = Duration.ofMillis(200);
  private static final Duration CHECK_AGAIN_LATER = Duration.ofSeconds(5);

  final JobKeys keys;
  final RedisOptions options;

  private final SessionPool pool;
  private final SessionKeeper keeper;
  private final BarrierHistory barriers;
  private final List<Ledger.Hints> listeners = new CopyOnWriteArrayList<>();

  /**
   * The attachment in which the last barrier was requested or, before any barrier, in which the
   * first reply arrived. A barrier in a different one is void.
   */
  private final AtomicReference<@Nullable Attachment> lastBarrierIn = new AtomicReference<>();

  /** The attachment that takes calls, or null while there is none. */
  private volatile @Nullable Attachment current;

  /** The latest attachment, which becomes current once it is known to have lost no writes. */
  private @Nullable Attachment offered;

  private volatile GleanerException unavailableReason;
  private boolean receivesHints;
  private boolean closed;

  /** One uninterrupted use of a session, with all that ends when that use does. */
  private static final class Attachment {
    final RedisSession session;
    final Set<CompletableFuture<?>> calls = ConcurrentHashMap.newKeySet();
    final List<Subscriptions.Subscription> subscriptions = new CopyOnWriteArrayList<>();

    Attachment(RedisSession session) {
      this.session = session;
    }
  }

  Link(SessionPool pool, SessionKeeper keeper, JobKeys keys) {
    this.pool = pool;
    this.keeper = keeper;
    this.keys = keys;
    this.options = pool.options;
    this.barriers = new BarrierHistory(keys, options);
    this.unavailableReason = pool.notConnectedYet;
  }

  /**
   * Makes a call on the current connection, or fails at once if there is none. Every failure is
   * translated to a {@link GleanerException}.
   */
  <T> CompletableFuture<T> call(Function<Connection, CompletableFuture<T>> call) {
    return attached(it -> call.apply(it.session.connection()));
  }

  /** Works like {@link #call}, and completes only when the call's writes would survive a crash. */
  CompletableFuture<@Nullable Void> callDurably(Function<Connection, CompletableFuture<?>> call) {
    return attached(it ->
        call.apply(it.session.connection())
            .thenCompose(reply -> it.session.barriers().pass(barriers)));
  }

  /**
   * Runs a durability barrier. The first barrier after a reconnect always fails, because changes
   * confirmed on the old connection may have been lost. The failure makes the caller repeat its
   * requests.
   */
  CompletableFuture<@Nullable Void> barrier() {
    return attached(it -> {
      Attachment before = lastBarrierIn.getAndSet(it);
      return before == null || before == it
          ? it.session.barriers().pass(barriers)
          : CompletableFuture.failedFuture(
              Barriers.notDurable("the connection was lost since the previous barrier"));
    });
  }

  private <T> CompletableFuture<T> attached(Function<Attachment, CompletableFuture<T>> call) {
    Attachment used = current;
    if (used == null) {
      return CompletableFuture.failedFuture(pool.translate(unavailableReason));
    }
    CompletableFuture<T> reply = new CompletableFuture<>();
    used.calls.add(reply);
    if (used != current) {
      // The attachment has just ended, and may have missed this call when it failed the others.
      return CompletableFuture.failedFuture(pool.translate(unavailableReason));
    }
    var _ =
        call.apply(used)
            .whenComplete((value, error) -> {
              used.calls.remove(reply);
              if (error == null) {
                lastBarrierIn.compareAndSet(null, used);
                reply.complete(value);
              } else {
                reply.completeExceptionally(pool.translate(error));
                keeper.leaveIfMoved(used.session, error);
              }
            });
    return reply;
  }

  /**
   * Blocks until the reply arrives or the call fails. No timeout is needed here, because a
   * connection with an overdue reply is closed.
   */
  <T> T await(CompletableFuture<T> answer) {
    return pool.await(answer);
  }

  /** Registers a listener for connects and disconnects, and for hints if this link receives any. */
  synchronized void subscribe(Ledger.Hints listener) {
    listeners.add(listener);
    if (current != null) {
      listener.connected();
    }
  }

  void unsubscribe(Ledger.Hints listener) {
    listeners.remove(listener);
  }

  /** Subscribes to the hints about these keys, on this connection and on all later ones. */
  synchronized CompletableFuture<@Nullable Void> receiveHints() {
    boolean subscribed = receivesHints;
    receivesHints = true;
    return subscribed ? CompletableFuture.completedFuture(null) : listenToHints();
  }

  private CompletableFuture<@Nullable Void> listenToHints() {
    return listen("hints", this::onHint, () -> listeners.forEach(Ledger.Hints::changed));
  }

  /**
   * Subscribes to a channel of these keys until the connection is lost or this link is closed.
   *
   * @param onGap is run when messages may have been missed, though the connection was not lost
   */
  synchronized CompletableFuture<@Nullable Void> listen(
      String channel, Consumer<String> onMessage, Runnable onGap) {
    return attached(it -> {
      var subscription = new Subscriptions.Subscription(keys.name(channel), onMessage, onGap);
      it.subscriptions.add(subscription);
      return it.session.subscriptions().add(subscription);
    });
  }

  /** Begins to use a session, unless its server has lost writes that this link has relied on. */
  synchronized void attach(RedisSession session) {
    if (!closed) {
      offered = new Attachment(session);
      check(offered);
    }
  }

  private synchronized void check(Attachment fresh) {
    if (offered == fresh) {
      var _ =
          barriers
              .checkNothingLost(fresh.session)
              .whenComplete((done, error) -> checked(fresh, error));
    }
  }

  private synchronized void checked(Attachment fresh, @Nullable Throwable error) {
    if (offered != fresh) {
      return;
    }
    if (error == null) {
      current = fresh;
      if (receivesHints) {
        var _ = listenToHints();
      }
      listeners.forEach(Ledger.Hints::connected);
    } else {
      unavailableReason = pool.translate(error);
      pool.schedule(
          () -> {
            keeper.leaveIfMoved(fresh.session, error);
            check(fresh);
          },
          unavailableReason.kind() == ErrorKind.TRANSIENT ? CHECK_AGAIN_SOON : CHECK_AGAIN_LATER);
    }
  }

  /** Stops using the session, if there is one, and fails calls with this reason from now on. */
  void detach(GleanerException reason) {
    Attachment ended;
    synchronized (this) {
      if (closed) {
        return;
      }
      ended = end(reason);
      if (ended != null) {
        listeners.forEach(listener -> listener.disconnected(String.valueOf(reason.getMessage())));
      }
    }
    release(ended, reason);
  }

  /** Closes this link without waiting. The listeners receive no further notifications. */
  @Override
  public void close() {
    GleanerException reason = pool.linkIsClosed;
    Attachment ended;
    synchronized (this) {
      closed = true;
      listeners.clear();
      ended = end(reason);
    }
    keeper.remove(this);
    release(ended, reason);
  }

  private @Nullable Attachment end(GleanerException reason) {
    Attachment ended = current;
    unavailableReason = reason;
    current = null;
    offered = null;
    return ended;
  }

  private void release(@Nullable Attachment ended, GleanerException reason) {
    if (ended != null) {
      ended.subscriptions.forEach(ended.session.subscriptions()::remove);
      ended.calls.forEach(call -> call.completeExceptionally(pool.translate(reason)));
    }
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
