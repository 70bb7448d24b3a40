package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.Notices;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * Moves the messages that the broker has dead-lettered back to the queue of items. A policy's
 * delivery limit applies to both queues, so this avoids taking a message that it cannot publish.
 */
record ReturnedMessages(AmqpConnections connections) {
  private static final int BATCH_SIZE = 32;

  /** Moves about this many messages at most, and returns how many it has moved. */
  long putBack(long count) {
    QueueNames names = connections.queues();
    try (PublishingChannel publishing = new PublishingChannel(connections, Notices.NONE)) {
      Channel channel = publishing.channel();
      publishing.failWhenBlocked();
      // Only publishing reveals an alarm. This message has no queue, and is dropped.
      channel.basicPublish("", names.returned() + ".none", null, new byte[0]);
      long moved = 0;
      while (moved < count) {
        List<GetResponse> taken = take(channel, names.returned());
        if (taken.isEmpty()) {
          break;
        }
        List<Copy> copies = taken.stream().map(ReturnedMessages::copy).toList();
        List<Copy> refused = publishing.offer(names.items(), copies, AmqpConnections.REPLY_MILLIS);
        // Unlike a requeue, a new copy does not count towards the limit.
        publishing.publish(names.returned(), refused, AmqpConnections.REPLY_MILLIS);
        channel.basicAck(taken.getLast().getEnvelope().getDeliveryTag(), /* multiple= */ true);
        moved += copies.size() - refused.size();
        if (!refused.isEmpty()) {
          break;
        }
      }
      return moved;
    } catch (IOException | ShutdownSignalException | TimeoutException e) {
      throw AmqpErrors.requestFailed(
          connections.address(), "Putting back the messages of " + names.returned(), e);
    }
  }

  private static List<GetResponse> take(Channel channel, String queue) throws IOException {
    List<GetResponse> taken = new ArrayList<>();
    while (taken.size() < BATCH_SIZE) {
      GetResponse next = channel.basicGet(queue, /* autoAck= */ false);
      if (next == null) {
        break;
      }
      taken.add(next);
    }
    return taken;
  }

  /** An item loses the headers in which the broker has recorded its deliveries. */
  private static Copy copy(GetResponse message) {
    BasicProperties old = message.getProps();
    return new Copy(
        ItemMessages.problem(old) == null
            ? ItemMessages.properties(ItemMessages.uid(old), ItemMessages.index(old))
            : old,
        message.getBody());
  }
}
