package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Verifies on a scratch queue that the broker keeps a message that is requeued twice. A delivery
 * limit can come from a queue argument, a policy or a default, and their meanings differ between
 * RabbitMQ versions. Without this check, the broker could drop items unnoticed.
 *
 * @param arguments the scratch queue's arguments. They have no dead-letter exchange, so that a
 *     message over the limit disappears.
 */
record RedeliveryCheck(AmqpConnections connections, Map<String, Object> arguments) {
  private static final int RETURNS = 2;
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * Runs the check, waiting while the broker blocks publishers. Throws a configuration error if the
   * test message is lost.
   */
  void run(Notices notices) {
    String scratch = connections.queues().newScratch();
    Map<String, Object> expiring = BrokerTraits.expiring(arguments);
    try (PublishingChannel publishing = new PublishingChannel(connections, notices)) {
      Channel channel = publishing.channel();
      channel.queueDeclare(scratch, true, false, false, expiring);
      try {
        prove(publishing, scratch);
      } finally {
        channel.queueDelete(scratch);
      }
    } catch (IOException | ShutdownSignalException | TimeoutException e) {
      if (DeclarationErrors.isRefusal(e)) {
        throw DeclarationErrors.explain(connections.address(), scratch, e);
      }
      throw AmqpErrors.requestFailed(
          connections.address(), "Testing redelivery on a scratch queue", e);
    }
  }

  private void prove(PublishingChannel publishing, String scratch)
      throws IOException, TimeoutException {
    Channel channel = publishing.channel();
    Copy message = new Copy(MessageProperties.PERSISTENT_BASIC, new byte[] {1});
    publishing.publish(scratch, List.of(message), TIMEOUT_MILLIS);
    for (int returned = 0; returned < RETURNS; returned++) {
      Channel holder = channel.getConnection().createChannel();
      take(holder, scratch, returned);
      // Close the channel as a dying worker would. Since RabbitMQ 4.3, a nack does not count
      // towards the delivery limit.
      holder.abort();
    }
    channel.basicAck(take(channel, scratch, RETURNS), false);
  }

  private long take(Channel channel, String scratch, int returned) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    while (System.nanoTime() - deadline < 0) {
      GetResponse got = channel.basicGet(scratch, false);
      if (got != null) {
        return got.getEnvelope().getDeliveryTag();
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw GleanerException.configuration(
        ("The broker at %s lost a message that was returned %s time(s): items would be lost. Look"
                + " for a policy with a delivery-limit, a message-ttl or a max-length on %s and"
                + " remove it.")
            .formatted(connections.address().place(), returned, connections.queues().items()));
  }
}
