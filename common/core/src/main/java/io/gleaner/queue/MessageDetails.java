package io.gleaner.queue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a message has besides its body and its id. A value in a map is null, a string, a number, a
 * boolean, {@link io.gleaner.item.Bytes}, or a list or a map of such values.
 *
 * @param properties the properties that are set, by their names in AMQP, such as {@code reply_to}
 */
public record MessageDetails(
    String exchange,
    String routingKey,
    Map<String, Object> properties,
    Map<String, @Nullable Object> headers) {
  /** The details of a message of which only the body and the id are known. */
  public static final MessageDetails NONE = new MessageDetails("", "", Map.of(), Map.of());

  /** Returns the queues that have dead-lettered the message, separated by commas. */
  public String deathQueues() {
    if (!(headers.get("x-death") instanceof List<?> deaths)) {
      return "";
    }
    return deaths.stream()
        .map(death -> death instanceof Map<?, ?> fields ? String.valueOf(fields.get("queue")) : "")
        .distinct()
        .collect(Collectors.joining(","));
  }

  /** Returns whether RabbitMQ says that the body is in the encoding of AMQP 1.0. */
  public boolean isAmqp10() {
    return properties.getOrDefault("type", "").equals("amqp-1.0");
  }
}
