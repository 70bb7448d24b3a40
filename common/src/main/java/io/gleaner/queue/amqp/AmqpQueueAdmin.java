package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.queue.QueueAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Declares, counts and deletes a Job's queues, for one thread at a time. Connects when needed. Each
 * question has a channel of its own: a refusal closes it.
 */
public final class AmqpQueueAdmin implements QueueAdmin {
  private final AmqpConnections connections;
  private final QueueType type;
  private final Consumer<String> notices;
  private final QueueNames names;
  private final String place;
  private @Nullable Connection connection;

  /**
   * Does not connect yet.
   *
   * @param type the queues' type on RabbitMQ; another broker ignores it
   * @param notices hears that the broker blocks publishers, and that it stops to
   */
  public AmqpQueueAdmin(AmqpConnections connections, QueueType type, Consumer<String> notices) {
    this.connections = connections;
    this.type = type;
    this.notices = notices;
    this.names = connections.queues();
    this.place = connections.address().place();
  }

  @Override
  public void connect() {
    var unused = connected();
  }

  @Override
  public boolean create() {
    BrokerTraits traits = traits();
    // The companions first: from the moment that the queue is there, what leaves it needs a place.
    Map<String, Object> companion = traits.companionArguments(type);
    declare(names.returned(), companion);
    declare(names.foreign(), companion);
    boolean created = counted(names.items()) < 0;
    declare(names.items(), traits.itemsArguments(type, names));
    return created;
  }

  @Override
  public void proveReturns() {
    new RedeliveryCheck(connections, traits().companionArguments(type)).run(notices);
  }

  @Override
  public Depth depth() {
    long items = ready(names.items());
    if (items < 0) {
      throw GleanerException.permanent(
          "The queue %s is not there on the broker at %s.".formatted(names.items(), place));
    }
    return new Depth(
        items, Math.max(counted(names.returned()), 0), Math.max(counted(names.foreign()), 0));
  }

  @Override
  public void delete() {
    // The companions last: until the queue is gone, messages may still come out of it.
    for (String queue : List.of(names.items(), names.returned(), names.foreign())) {
      ask("Deleting the queue " + queue, channel -> channel.queueDelete(queue).getMessageCount());
    }
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.abort(AmqpConnections.REPLY_MILLIS);
      connection = null;
    }
  }

  /**
   * How many messages are ready; -1 if there is no queue. RabbitMQ counts none where the queue's
   * leader is away, so none are believed only of a queue that is asked for one and has none: for
   * that its nodes must agree.
   */
  private long ready(String queue) {
    long counted = counted(queue);
    if (counted != 0) {
      return counted;
    }
    try {
      // What it hands out is back when the question's channel closes.
      return ask(
          "Looking into the queue " + queue,
          channel -> {
            GetResponse first = channel.basicGet(queue, false);
            return first == null ? 0 : first.getMessageCount() + 1L;
          });
    } catch (GleanerException e) {
      if (AmqpErrors.code(e) != AMQP.INTERNAL_ERROR) {
        throw e;
      }
      throw GleanerException.unreachable(
          ("The queue %s on the broker at %s does not answer (%s): most of the nodes that keep it"
                  + " may be down.")
              .formatted(queue, place, AmqpErrors.reason(e)),
          e);
    }
  }

  /** What the broker counts in a queue; -1 if there is no such queue. */
  private long counted(String queue) {
    return ask(
        "Looking for the queue " + queue,
        channel -> channel.queueDeclarePassive(queue).getMessageCount());
  }

  private void declare(String queue, Map<String, Object> arguments) {
    try {
      ask(
          "Declaring the queue " + queue,
          channel -> channel.queueDeclare(queue, true, false, false, arguments).getMessageCount());
    } catch (GleanerException e) {
      if (AmqpErrors.code(e) != AMQP.PRECONDITION_FAILED) {
        throw e;
      }
      throw GleanerException.configuration(
          ("The queue %s on the broker at %s exists with other properties than this Job wants (%s):"
                  + " delete it, choose its queue type, or another name for the Job.")
              .formatted(queue, place, AmqpErrors.reason(e)),
          e);
    }
  }

  /** The answer, which is a number of messages; -1 if there is no such queue. */
  private long ask(String what, Question question) {
    Connection current = connected();
    try {
      Channel channel = AmqpConnections.channel(current);
      long answer = question.put(channel);
      channel.abort();
      return answer;
    } catch (IOException | ShutdownSignalException e) {
      if (AmqpErrors.missing(e)) {
        return -1;
      }
      if (AmqpErrors.code(e) == 0) {
        // No answer, and no refusal either: nothing more can be expected of this connection.
        current.abort();
      }
      throw AmqpErrors.asking(connections.address(), what, e);
    }
  }

  private BrokerTraits traits() {
    return BrokerTraits.of(connected().getServerProperties());
  }

  private Connection connected() {
    if (connection == null || !connection.isOpen()) {
      connection = connections.open("admin");
    }
    return connection;
  }

  private interface Question {
    long put(Channel channel) throws IOException;
  }
}
