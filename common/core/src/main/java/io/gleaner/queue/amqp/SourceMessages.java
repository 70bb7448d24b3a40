package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.LongString;
import io.gleaner.item.Bytes;
import io.gleaner.queue.MessageDetails;
import io.gleaner.queue.SourceQueue;
import io.gleaner.queue.SourceQueue.Message;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts the client library's deliveries to messages that have only plain values. */
final class SourceMessages {
  /** Values that are nested more deeply are left out, because JSON parsers refuse them. */
  private static final int MAX_DEPTH = 100;

  private SourceMessages() {}

  static Message of(
      Envelope envelope,
      AMQP.BasicProperties properties,
      byte[] body,
      Optional<SourceQueue.LargeBody> large) {
    Map<String, Object> headers = Objects.requireNonNullElse(properties.getHeaders(), Map.of());
    String id = Objects.requireNonNullElse(properties.getMessageId(), "");
    // The client decodes ids as UTF-8, which can make different binary ones equal.
    boolean isText = id.indexOf('\uFFFD') < 0;
    Map<String, Object> set = new LinkedHashMap<>();
    put(set, "content_type", properties.getContentType());
    put(set, "content_encoding", properties.getContentEncoding());
    put(set, "delivery_mode", properties.getDeliveryMode());
    put(set, "priority", properties.getPriority());
    put(set, "correlation_id", properties.getCorrelationId());
    put(set, "reply_to", properties.getReplyTo());
    put(set, "expiration", properties.getExpiration());
    put(set, "message_id", isText ? null : id);
    put(set, "timestamp", plain(properties.getTimestamp(), 0));
    put(set, "type", properties.getType());
    put(set, "user_id", properties.getUserId());
    put(set, "app_id", properties.getAppId());
    put(set, "cluster_id", properties.getClusterId());
    return new Message(
        envelope.getDeliveryTag(),
        large.map(SourceQueue.LargeBody::fingerprint).orElseGet(() -> Bytes.wrap(body)),
        isText ? id : "",
        new MessageDetails(
            envelope.getExchange(), envelope.getRoutingKey(), set, table(headers, 0)),
        envelope.isRedeliver(),
        headers.containsKey(SourceQueue.END_HEADER),
        large);
  }

  private static void put(Map<String, Object> set, String name, @Nullable Object value) {
    if (value != null) {
      set.put(name, value);
    }
  }

  private static Map<String, @Nullable Object> table(Map<?, ?> fields, int depth) {
    Map<String, @Nullable Object> table = new TreeMap<>();
    fields.forEach((name, value) -> table.put(String.valueOf(name), plain(value, depth + 1)));
    return table;
  }

  private static @Nullable Object plain(@Nullable Object value, int depth) {
    if (depth > MAX_DEPTH) {
      return null;
    } else if (value instanceof LongString text) {
      Bytes bytes = Bytes.wrap(text.getBytes());
      return bytes.isUtf8() ? bytes.text() : bytes;
    } else if (value instanceof byte[] bytes) {
      return Bytes.wrap(bytes);
    } else if (value instanceof Date date) {
      return date.toInstant().getEpochSecond();
    } else if (value instanceof Map<?, ?> fields) {
      return table(fields, depth);
    } else if (value instanceof List<?> values) {
      List<@Nullable Object> list = new ArrayList<>();
      values.forEach(each -> list.add(plain(each, depth + 1)));
      return list;
    }
    return value;
  }
}
