package io.gleaner.queue.amqp;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.impl.DefaultExceptionHandler;
import io.gleaner.config.Authority;
import io.gleaner.config.Endpoints;
import io.gleaner.config.ServerWait;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import io.gleaner.process.UncaughtErrors;
import java.io.IOException;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes connections to one broker, for a Job's queues, in the name of {@code id}. The client
 * library's own recovery is off: it would reuse delivery tags, consumer tags and channels that the
 * rest of Gleaner relies on never seeing twice.
 */
public record AmqpConnections(
    BrokerAddress address, ConnectionFactory factory, String job, String id) {
  /** How often each side shows that it lives; two missed ones close the connection. */
  static final Duration HEARTBEAT = Duration.ofSeconds(5);

  /** How long the broker may take to answer one of AMQP's synchronous methods. */
  static final int REPLY_MILLIS = 30_000;

  private static final int CONNECT_MILLIS = 10_000;

  /**
   * Prepares connections, with a heartbeat of 5 s; makes none yet.
   *
   * @param uri {@code amqp(s)://[user[:password]@]host[:port][,host[:port]]…[/virtual-host]}; with
   *     amqps server and name are verified by Java's trust store, or by {@link
   *     io.gleaner.config.TlsFiles}
   * @throws GleanerException configuration if it cannot be read; the message does not quote it
   */
  public static AmqpConnections to(URI uri) {
    return to(uri, HEARTBEAT);
  }

  /** The same with a heartbeat that {@link #heartbeat} has found. */
  public static AmqpConnections to(URI uri, Duration heartbeat) {
    BrokerAddress address = BrokerAddress.parse(uri);
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUsername(address.user());
    factory.setPassword(address.password());
    factory.setVirtualHost(address.virtualHost());
    factory.setAutomaticRecoveryEnabled(false);
    factory.setTopologyRecoveryEnabled(false);
    factory.setRequestedHeartbeat(Math.toIntExact(heartbeat.toSeconds()));
    factory.setConnectionTimeout(CONNECT_MILLIS);
    factory.setHandshakeTimeout(CONNECT_MILLIS);
    factory.setChannelRpcTimeout(REPLY_MILLIS);
    factory.setExceptionHandler(new QuietExceptionHandler());
    factory.setThreadFactory(DaemonThreads.named("amqp-client"));
    // Reading Java's trust store takes a good part of a start: only for TLS.
    if (address.tls()) {
      factory.useSslProtocol(trust(address));
      factory.enableHostnameVerification();
    }
    return new AmqpConnections(address, factory, "-", "-");
  }

  /**
   * At most a third of a lease, in whole seconds as AMQP counts: a takeover is promised within the
   * longer of the lease and two heartbeats. A configuration error if the lease is shorter than 3 s:
   * without a heartbeat a frozen worker would never give its deliveries back.
   */
  public static Duration heartbeat(Duration lease) {
    GleanerException.refuseIf(
        lease.toSeconds() < 3,
        "A lease of " + lease + " is too short for the broker's heartbeat: give at least 3 s.");
    return Duration.ofSeconds(Math.min(lease.toSeconds() / 3, HEARTBEAT.toSeconds()));
  }

  /** Waits for the broker by {@link ServerWait#connect}, if the queue is not in a Redis. */
  public static void await(Endpoints servers, ServerWait wait) {
    if (!servers.brokerIsRedis()) {
      wait.connect(to(servers.broker())::check);
    }
  }

  /** The same for a Job's queues, in the name of who asks. */
  public AmqpConnections of(String ofJob, String by) {
    return new AmqpConnections(address, factory, ofJob, by);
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
   * Connects, opens a channel, and closes the connection again: tells a wrong setting, or that
   * nothing is free, before any work starts.
   *
   * @throws GleanerException transient if the broker does not answer, configuration if it refuses
   *     us
   */
  public AmqpConnections check() {
    Connection connection = open("check");
    try {
      var unused = connection.createChannel();
      return this;
    } catch (IOException | ShutdownSignalException e) {
      throw AmqpErrors.asking(address, "Opening a channel", e);
    } finally {
      connection.abort();
    }
  }

  /**
   * Connects under the name "gleaner ROLE JOB ID", which the broker's tools show, to whichever of
   * the nodes takes us; not always the first, so that connections are spread over them.
   */
  Connection open(String role) {
    List<Authority.Host> nodes = new ArrayList<>(address.nodes());
    Collections.shuffle(nodes);
    String name = String.join(" ", "gleaner", role, job, id);
    @Nullable GleanerException why = null;
    for (Authority.Host node : nodes) {
      try {
        return factory.newConnection(List.of(new Address(node.name(), node.port())), name);
      } catch (IOException | TimeoutException | RuntimeException e) {
        GleanerException error = AmqpErrors.connecting(address, e);
        // What one says who answers tells more than that another one is down.
        why = why == null || why.kind() == ErrorKind.TRANSIENT ? error : why;
      }
    }
    throw Objects.requireNonNull(why);
  }

  /** Opens a channel; there may be no more of them than the broker allows on a connection. */
  static Channel channel(Connection connection) throws IOException {
    return connection
        .openChannel()
        .orElseThrow(() -> new IOException("it allows no more channels on this connection"));
  }

  /** The adapter tells of a lost connection; the library's warning would say it twice. */
  private static final class QuietExceptionHandler extends DefaultExceptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(QuietExceptionHandler.class);

    @Override
    public void handleUnexpectedConnectionDriverException(Connection connection, Throwable error) {
      if (error instanceof Error serious) {
        UncaughtErrors.say(serious);
      }
      LOG.debug("a connection to the broker broke", error);
    }
  }
}
