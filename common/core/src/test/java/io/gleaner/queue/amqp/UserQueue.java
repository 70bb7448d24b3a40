package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A queue of a user's, as its producers see it. Each call has a connection of its own. */
public record UserQueue(String broker, String name) implements AutoCloseable {
  /** Something that is done on a channel. */
  private interface Request<T> {
    T on(Channel channel) throws Exception;
  }

  public static UserQueue declare(
      String broker, boolean autoDelete, Map<String, Object> arguments) {
    UserQueue queue = new UserQueue(broker, "orders-" + UUID.randomUUID());
    queue.ask(it -> it.queueDeclare(queue.name, true, false, autoDelete, arguments));
    return queue;
  }

  public void publish(String... bodies) {
    publish(List.of(bodies), /* withIds= */ false);
  }

  /** Publishes persistent messages, whose ids are their bodies, and waits for the confirmations. */
  public void publish(List<String> bodies, boolean withIds) {
    send(bodies, withIds, null);
  }

  public void publishEnd() {
    send(List.of(""), /* withIds= */ false, Map.of("gleaner-end", true));
  }

  /**
   * Publishes a message whose headers exceed the largest frame. The broker accepts only one that
   * fits, so it is dead-lettered into this queue, which adds a header.
   */
  public void publishUnreadable() {
    long before = waiting();
    Map<String, Object> arguments =
        Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", name);
    try (UserQueue retry = declare(broker, false, arguments)) {
      int frameMax = ask(channel -> channel.getConnection().getFrameMax());
      retry.send(List.of("unreadable"), false, Map.of("trace", "x".repeat(frameMax - 100)));
      Awaitility.await().until(() -> waiting() > before);
    }
  }

  private void send(List<String> bodies, boolean withIds, @Nullable Map<String, Object> headers) {
    ask(channel -> {
      channel.confirmSelect();
      for (String body : bodies) {
        AMQP.BasicProperties properties =
            new AMQP.BasicProperties.Builder()
                .deliveryMode(2)
                .messageId(withIds ? body : null)
                .headers(headers)
                .build();
        channel.basicPublish("", name, properties, body.getBytes(StandardCharsets.UTF_8));
      }
      channel.waitForConfirmsOrDie();
      return true;
    });
  }

  public long waiting() {
    return ask(channel -> channel.messageCount(name));
  }

  public long consumers() {
    return ask(channel -> channel.consumerCount(name));
  }

  public void purge() {
    ask(channel -> channel.queuePurge(name));
  }

  /** Takes the first message, and returns whether it had been delivered before. */
  public boolean takeIsRedelivered() {
    return ask(channel -> channel.basicGet(name, true).getEnvelope().isRedeliver());
  }

  /** Does something while another program consumes the queue without acknowledging. */
  public <T> T whileConsumed(Supplier<T> action) {
    return ask(channel -> {
      channel.basicConsume(name, new DefaultConsumer(channel));
      return action.get();
    });
  }

  private <T> T ask(Request<T> request) {
    try {
      ConnectionFactory factory = new ConnectionFactory();
      factory.setUri(broker);
      factory.setAutomaticRecoveryEnabled(false);
      try (Connection connection = factory.newConnection()) {
        return request.on(connection.createChannel());
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    ask(channel -> channel.queueDelete(name));
  }
}
