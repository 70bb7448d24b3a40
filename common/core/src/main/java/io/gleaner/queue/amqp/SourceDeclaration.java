package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out how a user's queue was declared. AMQP has no request for that, but RabbitMQ refuses a
 * different declaration of an existing queue, and names one difference each time. That needs the
 * configure permission, without which nothing is found.
 */
record SourceDeclaration(Connection connection, String name) {
  private static final Pattern DIFFERENCE =
      Pattern.compile(
          "inequivalent arg '([^']+)'.* but current is (?:the value )?'([^']*)'(?: of type '(\\w+)')?");

  private static final String DURABLE = "durable";

  /** Throws a configuration error if the queue is a stream, or would delete itself. */
  void requireSuitable() throws IOException {
    Map<String, Object> known = new HashMap<>();
    for (Matcher found = DIFFERENCE.matcher(refusalOf(known));
        found.find() && !known.containsKey(found.group(1));
        found = DIFFERENCE.matcher(refusalOf(known))) {
      String argument = found.group(1);
      String value = found.group(2);
      if (argument.equals("auto_delete") || argument.equals("x-expires")) {
        throw deletesItself(name, "it was declared with " + argument);
      }
      GleanerException.refuseIf(
          argument.equals("x-queue-type") && value.equals("stream"),
          "The queue %s is a stream, from which messages cannot be taken. Use a classic or a quorum queue."
              .formatted(name));
      known.put(argument, Objects.equals(found.group(3), "longstr") ? value : typed(value));
    }
  }

  private static Object typed(String value) {
    if (value.matches("-?[0-9]{1,18}")) {
      return Long.valueOf(value);
    }
    return value.matches("true|false") ? Boolean.valueOf(value) : value;
  }

  /** Returns why the broker refuses a declaration, or an empty string if it accepts it. */
  private String refusalOf(Map<String, Object> known) throws IOException {
    Map<String, Object> arguments = new HashMap<>(known);
    boolean durable = arguments.remove(DURABLE) == null;
    // If the queue has just been deleted, this invalid argument keeps it from being created again.
    arguments.putIfAbsent("x-queue-leader-locator", 0);
    Channel channel = AmqpConnections.channel(connection);
    try {
      channel.queueDeclare(name, durable, false, false, arguments);
      return "";
    } catch (IOException e) {
      if (!connection.isOpen()) {
        throw e;
      }
      return AmqpErrors.reason(e);
    } finally {
      AmqpConnections.abort(channel);
    }
  }

  static GleanerException deletesItself(String name, String because) {
    return GleanerException.configuration(
        "The queue %s would delete itself and its messages, because %s. Use a durable queue that is not exclusive, and has neither auto-delete nor an expiry."
            .formatted(name, because));
  }
}
