package io.gleaner.queue.amqp;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.SocketConfigurator;
import com.rabbitmq.client.impl.DefaultExceptionHandler;
import io.gleaner.endpoint.Authority;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.UncaughtErrors;
import io.gleaner.reconnect.ServerWait;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens connections to one broker for a Job's queues. {@code id} identifies this process in
 * connection names and consumer tags. The client library's automatic recovery is turned off,
 * because it would reuse delivery tags, consumer tags and channels, which Gleaner assumes to be
 * unique.
 *
 * @param pools where connections are borrowed, or null if each user opens and closes its own
 * @param submitted whether the queues are those of a submitted Job
 */
public record AmqpConnections(
    ServerUri server,
    BrokerAddress address,
    ConnectionFactory factory,
    NodeOrder nodes,
    @Nullable ConnectionPools pools,
    String job,
    boolean submitted,
    String id) {
  private static final Logger LOG = LoggerFactory.getLogger(AmqpConnections.class);

  /** The default heartbeat interval. Two missed heartbeats close the connection. */
  static final Duration HEARTBEAT = Duration.ofSeconds(5);

  /** The timeout for the broker's reply to a synchronous AMQP method, in milliseconds. */
  static final int REPLY_MILLIS = 30_000;

  private static final int CONNECT_MILLIS = 10_000;
  private static final int HIGHEST_CHANNEL_NUMBER = 65_535;

  /**
   * Prepares to connect to a broker with a heartbeat interval of 5 s, without connecting yet.
   *
   * @param uri {@code amqp(s)://[user[:password]@]host[:port][,host[:port]]…[/virtual-host]}. With
   *     amqps, the server's certificate and host name are verified against Java's trust store or
   *     the {@link io.gleaner.endpoint.TlsFiles}.
   * @throws GleanerException a configuration error if the URI is invalid; the message does not
   *     quote the URI
   */
  public static AmqpConnections to(ServerUri uri) {
    return to(uri, HEARTBEAT);
  }

  /**
   * Prepares to connect to a broker with the given heartbeat interval, which should come from
   * {@link #heartbeat}.
   */
  public static AmqpConnections to(ServerUri uri, Duration heartbeat) {
    BrokerAddress address = BrokerAddress.parse(uri.initial());
    ConnectionFactory factory = configure(new ConnectionFactory(), address, heartbeat);
    return new AmqpConnections(
        uri, address, factory, new NodeOrder(address.nodes()), null, "-", false, "-");
  }

  /** Returns a copy whose connections have another {@link #heartbeat} interval. */
  public AmqpConnections withHeartbeat(Duration heartbeat) {
    ConnectionFactory other = factory.clone();
    other.setRequestedHeartbeat(Math.toIntExact(heartbeat.toSeconds()));
    return new AmqpConnections(server, address, other, nodes, pools, job, submitted, id);
  }

  AmqpConnections borrowingFrom(ConnectionPools lender) {
    return new AmqpConnections(server, address, factory, nodes, lender, job, submitted, id);
  }

  /** Returns a copy that connects through another factory, which is given the same settings. */
  AmqpConnections through(ConnectionFactory other) {
    Duration heartbeat = Duration.ofSeconds(factory.getRequestedHeartbeat());
    return new AmqpConnections(
        server, address, configure(other, address, heartbeat), nodes, null, job, submitted, id);
  }

  private static ConnectionFactory configure(
      ConnectionFactory factory, BrokerAddress address, Duration heartbeat) {
    factory.setVirtualHost(address.virtualHost());
    factory.setAutomaticRecoveryEnabled(false);
    factory.setTopologyRecoveryEnabled(false);
    factory.setRequestedHeartbeat(Math.toIntExact(heartbeat.toSeconds()));
    factory.setConnectionTimeout(CONNECT_MILLIS);
    factory.setHandshakeTimeout(CONNECT_MILLIS);
    factory.setChannelRpcTimeout(REPLY_MILLIS);
    factory.setExceptionHandler(new QuietExceptionHandler());
    factory.setThreadFactory(DaemonThreads.named("amqp-client"));
    // Loading Java's trust store slows down start-up noticeably, so do it only for TLS.
    if (address.tls()) {
      factory.useSslProtocol(trust(address));
      factory.enableHostnameVerification();
    }
    return factory;
  }

  /**
   * Returns the heartbeat interval for a lease duration: a third of the lease in whole seconds, and
   * at most 5 s. Gleaner promises that another worker takes over an item within one lease or two
   * heartbeats, whichever is longer.
   *
   * @throws GleanerException a configuration error if the lease is shorter than 3 s. The interval
   *     would be 0, which turns heartbeats off, and a frozen worker would keep its deliveries
   *     forever.
   */
  public static Duration heartbeat(Duration lease) {
    GleanerException.refuseIf(
        lease.toSeconds() < 3,
        "A lease of " + lease + " is too short for the broker's heartbeat: give at least 3 s.");
    return Duration.ofSeconds(Math.min(lease.toSeconds() / 3, HEARTBEAT.toSeconds()));
  }

  /**
   * Waits with {@link ServerWait#connect} until the broker accepts connections. Does nothing if the
   * queue is in Redis.
   */
  public static void await(Endpoints servers, ServerWait wait) {
    if (!servers.brokerIsRedis()) {
      wait.connect(to(servers.brokerUri())::check);
    }
  }

  /**
   * Returns a copy for the queues of the Job {@code jobName}, whose connections carry the id {@code
   * clientId}.
   */
  public AmqpConnections of(String jobName, String clientId) {
    return of(jobName, "", clientId);
  }

  /**
   * Returns a copy for the queues that have a suffix, which is empty unless the Job is submitted.
   */
  public AmqpConnections of(String jobName, String queueSuffix, String clientId) {
    return new AmqpConnections(
        server,
        address,
        factory,
        nodes,
        pools,
        jobName + queueSuffix,
        !queueSuffix.isEmpty(),
        clientId);
  }

  QueueNames queues() {
    return QueueNames.of(job);
  }

  private static SSLContext trust(BrokerAddress address) {
    try {
      return address.files().isEmpty()
          ? SSLContext.getDefault()
          : address.files().context("The broker");
    } catch (NoSuchAlgorithmException e) {
      throw GleanerException.configuration(
          "Java's trust store for TLS cannot be read: " + AmqpErrors.reason(e) + ".");
    }
  }

  /**
   * Opens and closes a channel, and any connection of its own, to detect wrong settings or
   * exhausted connection limits before any work starts.
   *
   * @throws GleanerException a transient error if the broker does not answer, or a configuration
   *     error if it refuses access
   */
  public AmqpConnections check() {
    try (ConnectionLease lease = lease(ConnectionUse.ADMIN)) {
      lease.openChannel();
      return this;
    } catch (IOException | ShutdownSignalException e) {
      throw AmqpErrors.requestFailed(address, "Opening a channel", e);
    }
  }

  /** Throws unless a connection is open or can be opened. It sends nothing on an open one. */
  public void connect() {
    lease(ConnectionUse.ADMIN).close();
  }

  /** Borrows a connection, or opens one if there are no pools. */
  ConnectionLease lease(ConnectionUse use) {
    return pools == null
        ? new ConnectionLease(CuttableConnection.open(this, use.role), use.closeMillis)
        : pools.lease(this, use);
  }

  /**
   * Connects to the first node that accepts, in the {@link NodeOrder}. The broker's tools show the
   * connection as "gleaner ROLE JOB ID".
   */
  Connection open(String role) {
    return open(role, socket -> {});
  }

  /** Connects like {@link #open(String)}, and shows each socket that it tries to the caller. */
  Connection open(String role, SocketConfigurator onSocket) {

    String name = String.join(" ", "gleaner", role, job, id);
    BrokerAddress current = BrokerAddress.parse(server.current());
    ConnectionFactory withLogin = factory.clone();
    withLogin.setSocketConfigurator(factory.getSocketConfigurator().andThen(onSocket));
    withLogin.setUsername(current.user());
    withLogin.setPassword(current.password());
    @Nullable GleanerException why = null;
    for (Authority.Host node : nodes.nodes()) {
      try {
        Connection connection =
            withLogin.newConnection(List.of(new Address(node.name(), node.port())), name);
        server.recordAccepted();
        nodes.recordSuccess(node);
        connection.addShutdownListener(cause -> {
          if (!cause.isInitiatedByApplication()) {
            nodes.recordFailure(node);
          }
        });
        return connection;
      } catch (IOException | TimeoutException | RuntimeException e) {
        nodes.recordFailure(node);
        GleanerException error = AmqpErrors.connectFailed(current, e);
        // A refusal from a node that answered is more informative than another node being down.
        why = why == null || why.kind() == ErrorKind.TRANSIENT ? error : why;
      }
    }
    GleanerException error = Objects.requireNonNull(why);
    throw AmqpErrors.refusesLogin(error) ? server.recordRefused(error) : error;
  }

  /** Opens a channel. Throws if the connection has reached the broker's channel limit. */
  static Channel channel(Connection connection) throws IOException {
    return connection
        .openChannel()
        .orElseThrow(() -> new IOException("it allows no more channels on this connection"));
  }

  /** Returns how many channels the broker allows on a connection. */
  static int maxChannels(Connection connection) {
    return connection.getChannelMax() > 0 ? connection.getChannelMax() : HIGHEST_CHANNEL_NUMBER;
  }

  /** Closes a channel, which may be closed already. */
  static void abort(Channel channel) {
    try {
      channel.abort();
    } catch (IOException | ShutdownSignalException e) {
      LOG.debug("closing a channel", e);
    }
  }

  /**
   * Suppresses the client library's warning about a lost connection, which the adapter reports
   * itself.
   */
  private static final class QuietExceptionHandler extends DefaultExceptionHandler {
    @Override
    public void handleUnexpectedConnectionDriverException(Connection connection, Throwable error) {
      if (error instanceof Error serious) {
        UncaughtErrors.say(serious);
      }
      LOG.debug("a connection to the broker broke", error);
    }
  }
}
