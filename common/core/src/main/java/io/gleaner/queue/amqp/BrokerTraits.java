package io.gleaner.queue.amqp;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the queue arguments for a RabbitMQ version. They keep the broker from dropping an item
 * that is requeued often, and from taking an item away from a consumer that holds it for a long
 * time.
 *
 * @param version the major version times 1000 plus the minor version, such as 4003 for 4.3. It
 *     comes from the server properties of connection.start.
 */
record BrokerTraits(int version) {
  /**
   * A consumer timeout that is long enough never to expire. The values 0 and -1 do not turn the
   * timeout off, but make it expire at the next check.
   */
  private static final Duration CONSUMER_TIMEOUT = Duration.ofDays(3650);

  /**
   * A delivery limit that is too high to reach: at a thousand requeues per second it takes eleven
   * days. Without any limit, RabbitMQ before 4.3 would put a requeued message at the back of the
   * queue instead of the front.
   */
  private static final int DELIVERY_LIMIT = 1_000_000_000;

  /**
   * How long a quorum queue waits before it redelivers the messages of a consumer whose node is
   * unreachable; the default is one minute. A short time is safe, because the lease decides who may
   * run an item.
   */
  private static final Duration DISCONNECTED_TIMEOUT = Duration.ofSeconds(5);

  private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,3}).*");

  /**
   * Reads the version from the server properties. An unreadable version is treated as the newest:
   * if the broker is in fact old, the check on a scratch queue reveals that, whereas the opposite
   * mistake would show only at an item's 21st delivery.
   */
  static BrokerTraits of(Map<String, Object> serverProperties) {
    Matcher version = VERSION.matcher(String.valueOf(serverProperties.get("version")));
    return new BrokerTraits(
        version.matches()
            ? Integer.parseInt(version.group(1)) * 1_000 + Integer.parseInt(version.group(2))
            : Integer.MAX_VALUE);
  }

  Map<String, Object> itemsArguments(QueueType type, QueueNames names) {
    Map<String, Object> arguments = companionArguments(type);
    // A policy can still impose a delivery limit, so messages that exceed it need a dead-letter
    // queue.
    arguments.put("x-dead-letter-exchange", "");
    arguments.put("x-dead-letter-routing-key", names.returned());
    if (type == QueueType.QUORUM) {
      // By default a quorum queue drops a dead-lettered message before the target queue has
      // confirmed it. The at-least-once strategy requires reject-publish.
      arguments.put("x-dead-letter-strategy", "at-least-once");
      arguments.put("x-overflow", "reject-publish");
    }
    return arguments;
  }

  /** Returns the arguments for a queue that the broker removes if its creator dies. */
  static Map<String, Object> expiring(Map<String, Object> arguments) {
    Map<String, Object> expiring = new HashMap<>(arguments);
    expiring.put("x-expires", 60_000);
    return expiring;
  }

  Map<String, Object> companionArguments(QueueType type) {
    Map<String, Object> arguments = new HashMap<>();
    boolean quorum = type == QueueType.QUORUM;
    arguments.put("x-queue-type", quorum ? "quorum" : "classic");
    if (quorum) {
      // Since RabbitMQ 4.0, the default delivery limit is 20.
      arguments.put("x-delivery-limit", DELIVERY_LIMIT);
    }
    if (quorum && version >= 4_003) {
      arguments.put("x-consumer-disconnected-timeout", DISCONNECTED_TIMEOUT.toMillis());
    }
    // The argument has no effect before RabbitMQ 3.12, and since 4.3 only quorum queues have a
    // consumer timeout.
    if (version >= 3_012 && (quorum || version < 4_003)) {
      arguments.put("x-consumer-timeout", CONSUMER_TIMEOUT.toMillis());
    }
    return arguments;
  }
}
