package io.gleaner.queue.amqp;

import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection that can be ended even if the broker has stopped reading from it. */
record CuttableConnection(Connection connection, Socket socket) {
  private static final Logger LOG = LoggerFactory.getLogger(CuttableConnection.class);

  /** Connects like {@link AmqpConnections#open(String)}. */
  static CuttableConnection open(AmqpConnections connections, String role) {
    AtomicReference<Socket> opened = new AtomicReference<>();
    Connection connection = connections.open(role, opened::set);
    return new CuttableConnection(connection, Objects.requireNonNull(opened.get()));
  }

  /** Returns false from the moment of a {@link #cut}, which the client library notices later. */
  boolean isOpen() {
    return connection.isOpen() && !socket.isClosed();
  }

  /**
   * Closes the socket, because the broker would not read a request to close the connection, and
   * another thread may be stuck in a write.
   */
  void cut() {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (IOException e) {
      LOG.debug("closing a blocked connection", e);
    }
  }
}
