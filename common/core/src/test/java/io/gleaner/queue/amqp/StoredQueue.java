package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Restores a Job's queues on RabbitMQ from what {@code .ci/fixtures/DrainQueues.java} wrote. */
public final class StoredQueue {
  private static final long CONFIRM_MILLIS = 60_000;

  private StoredQueue() {}

  /**
   * Declares the queues and publishes the recorded messages. The arguments are those of release
   * 0.1.0-SNAPSHOT (2026-11-28), spelled out so that a change to the current ones cannot go
   * unnoticed.
   */
  public static void restore(URI broker, String job, List<String> messages) throws Exception {
    String queue = "gleaner." + job;
    try (Connection connection = AmqpConnections.to(ServerUri.fixed(broker)).open("restore")) {
      Channel channel = connection.createChannel();
      Map<String, Object> arguments = new HashMap<>();
      arguments.put("x-queue-type", "quorum");
      arguments.put("x-delivery-limit", 1_000_000_000);
      if (!String.valueOf(connection.getServerProperties().get("version"))
          .matches("3\\.1[01]\\..*")) {
        arguments.put("x-consumer-timeout", Duration.ofDays(3650).toMillis());
      }
      channel.queueDeclare(queue + ".returned", true, false, false, arguments);
      channel.queueDeclare(queue + ".foreign", true, false, false, arguments);
      arguments.put("x-dead-letter-exchange", "");
      arguments.put("x-dead-letter-routing-key", queue + ".returned");
      arguments.put("x-dead-letter-strategy", "at-least-once");
      arguments.put("x-overflow", "reject-publish");
      channel.queueDeclare(queue, true, false, false, arguments);
      channel.confirmSelect();
      for (String message : messages) {
        publish(channel, queue, List.of(message.split(" ", -1)));
      }
      channel.waitForConfirmsOrDie(CONFIRM_MILLIS);
    }
  }

  private static void publish(Channel channel, String queue, List<String> fields)
      throws IOException {
    Map<String, Object> headers = new HashMap<>();
    for (String header : fields.subList(1, fields.size())) {
      String[] parts = header.split("=", 2);
      headers.put(parts[0], parts[1].matches("[0-9]+") ? Long.valueOf(parts[1]) : parts[1]);
    }
    AMQP.BasicProperties properties =
        new AMQP.BasicProperties.Builder().deliveryMode(2).headers(headers).build();
    channel.basicPublish("", queue, properties, Base64.getDecoder().decode(fields.get(0)));
  }

  /** Returns true if the Job's queue of items exists. */
  public static boolean exists(URI broker, String job) {
    try (AmqpQueueAdmin admin = admin(broker, job)) {
      admin.depth();
      return true;
    } catch (GleanerException e) {
      return false;
    }
  }

  /** Deletes the Job's queues, if there are any. */
  public static void delete(URI broker, String job) {
    try (AmqpQueueAdmin admin = admin(broker, job)) {
      admin.delete();
    }
  }

  private static AmqpQueueAdmin admin(URI broker, String job) {
    return new AmqpQueueAdmin(
        AmqpConnections.to(ServerUri.fixed(broker)).of(job, "test"),
        QueueType.QUORUM,
        Notices.NONE);
  }
}
