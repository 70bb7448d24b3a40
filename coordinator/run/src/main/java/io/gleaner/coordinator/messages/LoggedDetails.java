package io.gleaner.coordinator.messages;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.gleaner.item.Bytes;
import io.gleaner.queue.MessageDetails;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The members of a log's line that hold the {@link MessageDetails}. Lines of release 0.6.0 have
 * none.
 *
 * @param deathQueues see {@link MessageDetails#deathQueues}
 * @param isAmqp10 whether the body is in the encoding of AMQP 1.0
 * @param members the JSON of all these members, each after a comma. It is only ever written, and is
 *     empty in a line that was read
 */
record LoggedDetails(String routingKey, String deathQueues, boolean isAmqp10, String members) {
  static final LoggedDetails NONE = new LoggedDetails("", "", false, "");

  private static final String AMQP_10 = "amqp-1.0";

  static LoggedDetails of(MessageDetails details) {
    String deathQueues = details.deathQueues();
    StringBuilder json = new StringBuilder();
    addUnlessEmpty(json, "exchange", details.exchange());
    addUnlessEmpty(json, "routingKey", details.routingKey());
    addUnlessEmpty(json, "deathQueues", deathQueues);
    addUnlessEmpty(json, "encoding", details.isAmqp10() ? AMQP_10 : "");
    addUnlessEmpty(json, "properties", details.properties());
    addUnlessEmpty(json, "headers", details.headers());
    return new LoggedDetails(
        details.routingKey(), deathQueues, details.isAmqp10(), json.toString());
  }

  /** Returns the details among the members of a line. */
  static LoggedDetails in(Map<String, String> members) {
    return new LoggedDetails(
        members.getOrDefault("routingKey", ""),
        members.getOrDefault("deathQueues", ""),
        members.getOrDefault("encoding", "").equals(AMQP_10),
        "");
  }

  private static void addUnlessEmpty(StringBuilder json, String name, Object value) {
    if (!value.equals("") && !(value instanceof Map<?, ?> map && map.isEmpty())) {
      add(json.append(",\"").append(name).append("\":"), value);
    }
  }

  private static void add(StringBuilder json, @Nullable Object value) {
    if (value instanceof Map<?, ?> fields) {
      json.append('{');
      String separator = "";
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        add(json.append(separator), field.getKey());
        add(json.append(':'), field.getValue());
        separator = ",";
      }
      json.append('}');
    } else if (value instanceof List<?> values) {
      json.append('[');
      for (int i = 0; i < values.size(); i++) {
        add(json.append(i == 0 ? "" : ","), values.get(i));
      }
      json.append(']');
    } else if (value instanceof Bytes bytes) {
      add(json, Map.of("base64", Base64.getEncoder().encodeToString(bytes.array())));
    } else if (value == null
        || value instanceof Boolean
        || (value instanceof Number number && Double.isFinite(number.doubleValue()))) {
      json.append(value);
    } else {
      JsonStringEncoder.getInstance().quoteAsString(value.toString(), json.append('"'));
      json.append('"');
    }
  }
}
