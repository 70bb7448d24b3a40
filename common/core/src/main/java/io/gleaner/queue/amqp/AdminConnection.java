package io.gleaner.queue.amqp;

import com.rabbitmq.client.Connection;
import io.gleaner.failure.GleanerException;
import org.jspecify.annotations.Nullable;

/**
 * A connection on which queues are declared, counted and deleted. It is made on first use, and
 * again after it has broken. Nothing is published on it, so an alarm of the broker does not block
 * it. This class is thread-safe.
 */
public final class AdminConnection implements AutoCloseable {
  private final AmqpConnections connections;
  private volatile @Nullable Connection connection;
  private volatile boolean closed;

  /** Prepares to connect. */
  public AdminConnection(AmqpConnections connections) {
    this.connections = connections;
  }

  /** Connects unless the connection is open, and throws if that fails. */
  public void check() {
    var _ = get();
  }

  synchronized Connection get() {
    Connection current = connection;
    if (current == null || !current.isOpen()) {
      current = connections.open("admin");
      connection = current;
    }
    if (closed) {
      current.abort();
      throw GleanerException.unreachable("The connection to the broker is closed.", null);
    }
    return current;
  }

  /** Closes the connection for good. */
  @Override
  public void close() {
    closed = true;
    Connection current = connection;
    if (current != null) {
      current.abort(AmqpConnections.REPLY_MILLIS);
    }
  }
}
