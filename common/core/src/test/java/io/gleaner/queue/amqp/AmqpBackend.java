package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.QueueBackend;
import io.gleaner.reconnect.ExponentialBackoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;

/** The AMQP adapter on some broker, for the contract. */
final class AmqpBackend implements QueueBackend {
  private static final ExponentialBackoff FAST =
      new ExponentialBackoff(Duration.ofMillis(10), Duration.ofMillis(50));

  private final String uri;
  private final String job;
  private final QueueType type;
  private final CuttableSockets sockets = new CuttableSockets();

  AmqpBackend(String uri, String job, QueueType type) {
    this.uri = uri;
    this.job = job;
    this.type = type;
  }

  QueueNames names() {
    return QueueNames.of(job);
  }

  String job() {
    return job;
  }

  CuttableSockets sockets() {
    return sockets;
  }

  AmqpConnections connections() {
    return connections(uri, sockets);
  }

  static AmqpConnections connections(String uri, CuttableSockets sockets) {
    AmqpConnections connections = AmqpConnections.to(ServerUri.fixed(URI.create(uri)));
    connections.factory().setSocketFactory(sockets);
    return connections;
  }

  @Override
  public QueueAdmin admin() {
    // Not cut: the test asks it what became of the others.
    return new AmqpQueueAdmin(uncut().of(job, "test"), type, Notices.NONE);
  }

  @Override
  public ItemPublisher publisher(String uid, int window) {
    return new AmqpItemPublisher(connections().of(job, "test"), uid, Notices.NONE, window);
  }

  @Override
  public ItemConsumer consumer(String worker) {
    return consumer(connections(), worker);
  }

  ItemConsumer consumer(AmqpConnections connections, String worker) {
    return new AmqpItemConsumer(connections.of(job, worker), FAST);
  }

  /** Puts any message into the Job's queue. */
  public void publishRaw(Map<String, Object> headers, byte[] body) {
    publishRaw(new BasicProperties.Builder().headers(headers).build(), body);
  }

  void publishRaw(BasicProperties properties, byte[] body) {
    onChannel(channel -> {
      channel.confirmSelect();
      channel.basicPublish("", names().items(), true, properties, body);
      channel.waitForConfirmsOrDie(10_000);
      return true;
    });
  }

  /** Takes everything out of a queue. */
  List<GetResponse> takeAll(String queue) {
    return onChannel(channel -> {
      List<GetResponse> taken = new ArrayList<>();
      for (GetResponse got = channel.basicGet(queue, true);
          got != null;
          got = channel.basicGet(queue, true)) {
        taken.add(got);
      }
      return taken;
    });
  }

  @Override
  public List<Raw> takeForeign() {
    return takeAll(names().foreign()).stream()
        .map(got -> new Raw(asText(got.getProps().getHeaders()), Bytes.wrap(got.getBody())))
        .toList();
  }

  @Override
  public void cutConnections() {
    sockets.cut();
  }

  @Override
  public void close() {
    try (QueueAdmin admin = admin()) {
      admin.delete();
    }
  }

  <T> T onChannel(Use<T> use) {
    Connection connection = uncut().open("test");
    try {
      return use.with(connection.createChannel());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException | TimeoutException e) {
      throw new IllegalStateException(e);
    } finally {
      connection.abort();
    }
  }

  private AmqpConnections uncut() {
    return AmqpConnections.to(ServerUri.fixed(URI.create(uri)));
  }

  private static Map<String, String> asText(Map<String, Object> headers) {
    Map<String, String> text = new TreeMap<>();
    headers.forEach((name, value) -> text.put(name, value.toString()));
    return text;
  }

  /** What a test does on a bare channel. */
  interface Use<T> {
    T with(Channel channel) throws IOException, InterruptedException, TimeoutException;
  }
}
