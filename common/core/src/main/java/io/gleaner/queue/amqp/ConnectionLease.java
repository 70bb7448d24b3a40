package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.BlockedCallback;
import com.rabbitmq.client.BlockedListener;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ChannelContinuationTimeoutException;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownListener;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.UnblockedCallback;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One user's hold on a connection, which is either its own or borrowed from a pool. Closing the
 * lease ends its channels and listeners, so the broker requeues its deliveries. This class is
 * thread-safe.
 */
final class ConnectionLease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLease.class);
  private static final int DISCARD_MILLIS = 1_000;

  private final CuttableConnection cuttable;
  private final Consumer<CuttableConnection> release;
  private final Runnable onDiscard;
  private final boolean borrowed;
  private final List<Channel> channels = new CopyOnWriteArrayList<>();
  private final List<Runnable> listenerRemovals = new CopyOnWriteArrayList<>();
  private final AtomicBoolean closing = new AtomicBoolean();
  private volatile boolean blocked;

  /** True once the connection may have another user. It is guarded by this. */
  private boolean givenBack;

  /** Holds a connection that ends with the lease. */
  ConnectionLease(CuttableConnection own, int closeMillis) {
    this(own, it -> it.connection().abort(closeMillis), () -> {}, /* borrowed= */ false);
  }

  /** Holds a connection of a pool. {@code onDiscard} runs if this user's queue breaks it. */
  ConnectionLease(
      CuttableConnection pooled, Consumer<CuttableConnection> giveBack, Runnable onDiscard) {
    this(pooled, giveBack, onDiscard, /* borrowed= */ true);
  }

  private ConnectionLease(
      CuttableConnection cuttable,
      Consumer<CuttableConnection> release,
      Runnable onDiscard,
      boolean borrowed) {
    this.cuttable = cuttable;
    this.release = release;
    this.onDiscard = onDiscard;
    this.borrowed = borrowed;
    whenBlocked(reason -> onBlocked(), () -> blocked = false);
  }

  Connection connection() {
    return cuttable.connection();
  }

  /** Opens a channel, which is closed with the lease at the latest. */
  Channel openChannel() throws IOException {
    channels.removeIf(channel -> !channel.isOpen());
    Channel channel = AmqpConnections.channel(connection());
    channels.add(channel);
    return channel;
  }

  /** Closes a channel. If the broker does not agree, only the connection's end frees it. */
  void closeChannel(Channel channel) {
    try {
      if (channel.isOpen() && cuttable.isOpen()) {
        channel.close();
      }
    } catch (TimeoutException e) {
      discard();
    } catch (IOException | ShutdownSignalException e) {
      LOG.debug("closing a channel", e);
    }
  }

  /** Listens for the alarms that block this connection, until the lease is closed. */
  void whenBlocked(BlockedCallback onBlocked, UnblockedCallback onUnblocked) {
    BlockedListener listener = connection().addBlockedListener(onBlocked, onUnblocked);
    listenerRemovals.add(() -> connection().removeBlockedListener(listener));
  }

  /** Listens for the end of the connection, until the lease is closed. */
  void whenLost(ShutdownListener listener) {
    connection().addShutdownListener(listener);
    listenerRemovals.add(() -> connection().removeShutdownListener(listener));
  }

  /** Discards the connection if a request has timed out, or has failed within the broker. */
  void recordFailure(Exception error) {
    if (error instanceof ChannelContinuationTimeoutException
        || AmqpErrors.code(error) == AMQP.INTERNAL_ERROR) {
      discard();
    }
  }

  /** Closes the connection for all its users, because a channel is in an unknown state. */
  void discard() {
    onDiscard.run();
    connection().abort(DISCARD_MILLIS);
  }

  /** Cuts the connection, which also ends a write that the broker does not read. */
  synchronized void cut() {
    if (!givenBack) {
      cuttable.cut();
    }
  }

  private void onBlocked() {
    blocked = true;
    if (closing.get()) {
      cut();
    }
  }

  /** Waits a limited time for the broker, or not at all if it would not read the request. */
  @Override
  public void close() {
    if (closing.getAndSet(true)) {
      return;
    }
    if (blocked) {
      cut();
    }
    if (borrowed) {
      channels.forEach(this::closeChannel);
      listenerRemovals.forEach(Runnable::run);
      synchronized (this) {
        givenBack = true;
      }
    }
    release.accept(cuttable);
  }
}
