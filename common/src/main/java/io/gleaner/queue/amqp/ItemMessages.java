package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.LongString;
import io.gleaner.item.Chunk;
import io.gleaner.item.OneLine;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How an item is written into the properties of a message, and how it is read back. */
final class ItemMessages {
  // Headers: the Job's uid, the item's index or a chunk's number, why a message was set aside.
  static final String UID = "gleaner-uid";
  static final String INDEX = "gleaner-index";
  static final String CHUNK = "gleaner-chunk";
  static final String REASON = "gleaner-reason";

  private static final Set<Class<?>> INTEGERS =
      Set.of(Long.class, Integer.class, Short.class, Byte.class);

  private static final int PERSISTENT = 2;
  private static final int LONGEST_REASON = 999;

  /** The properties of an item's message, or of a chunk's; the body is the item's, unchanged. */
  static BasicProperties properties(String uid, long index) {
    Map<String, Object> headers =
        Chunk.is(index) ? Map.of(UID, uid, CHUNK, -1 - index) : Map.of(UID, uid, INDEX, index);
    return new BasicProperties.Builder()
        .deliveryMode(PERSISTENT)
        .contentType("application/octet-stream")
        .messageId(Long.toString(index))
        .headers(headers)
        .build();
  }

  /** Why it is no item's message, to go on after "A message was set aside: "; null if it is one. */
  static @Nullable String wrong(@Nullable BasicProperties properties) {
    Map<String, Object> headers = properties == null ? null : properties.getHeaders();
    if (headers == null) {
      return "it has no headers";
    }
    Object uid = headers.get(UID);
    if (!(uid instanceof LongString || uid instanceof String) || uid.toString().isEmpty()) {
      return "its header " + UID + " is " + shown(uid) + ", not a Job's uid";
    }
    return number(headers.get(CHUNK)) < 0 && number(headers.get(INDEX)) < 0
        ? "its header " + INDEX + " is " + shown(headers.get(INDEX)) + ", not an index"
        : null;
  }

  /** The index of a message's item or chunk. */
  static long index(BasicProperties properties) {
    long chunk = number(properties.getHeaders().get(CHUNK));
    return chunk >= 0 ? -1 - chunk : number(properties.getHeaders().get(INDEX));
  }

  /** The Job's uid on a message of its own. */
  static String uid(BasicProperties properties) {
    return String.valueOf(properties.getHeaders().get(UID));
  }

  /** The value of an integer of any of AMQP's sizes; -1 if it is something else. */
  private static long number(@Nullable Object value) {
    return value instanceof Number number && INTEGERS.contains(value.getClass())
        ? number.longValue()
        : -1;
  }

  /**
   * The properties with which a message is set aside: its own, with the reason. What would make the
   * broker drop, refuse or copy it there (expiration, user-id, the routing header CC) is kept as a
   * header of another name.
   */
  static BasicProperties setAside(BasicProperties original, String why) {
    Map<String, Object> headers =
        new HashMap<>(Objects.requireNonNullElse(original.getHeaders(), Map.of()));
    rename(headers, "CC", headers.remove("CC"));
    rename(headers, "BCC", headers.remove("BCC"));
    rename(headers, "expiration", original.getExpiration());
    rename(headers, "user-id", original.getUserId());
    headers.put(REASON, OneLine.of(why, LONGEST_REASON));
    return original
        .builder()
        .headers(headers)
        .deliveryMode(PERSISTENT)
        .expiration(null)
        .userId(null)
        .build();
  }

  private static void rename(Map<String, Object> headers, String name, @Nullable Object value) {
    if (value != null) {
      headers.put("gleaner-original-" + name, value);
    }
  }

  private static String shown(@Nullable Object value) {
    return value == null ? "missing" : "\"" + OneLine.of(value.toString(), 40) + "\"";
  }
}
