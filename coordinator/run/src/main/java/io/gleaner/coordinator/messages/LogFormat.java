package io.gleaner.coordinator.messages;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts the lines of a message log to JSON and back. Unknown members are ignored. */
final class LogFormat {
  /** What every log begins with. */
  static final String BEGINNING = "{\"event\":\"message-log\",\"version\":1,";

  /** What a line with the messages that are given up begins with. */
  static final String GIVEN_UP = "{\"event\":\"given-up\"";

  private static final JsonFactory JSON = new JsonFactory();

  private LogFormat() {}

  /** Returns a line with its newline. */
  static byte[] encode(LogLine line) {
    return (members(line) + "}\n").getBytes(StandardCharsets.UTF_8);
  }

  private static String words(BitSet indexes) {
    return indexes.stream().mapToObj(Integer::toString).collect(Collectors.joining(" "));
  }

  private static String members(LogLine line) {
    if (line instanceof LogLine.Item item) {
      return "{"
          + body(item.body())
          + id(item.id())
          + (item.repeat() ? ",\"repeat\":true" : "")
          + item.details().members();
    }
    if (line instanceof LogLine.Header header) {
      return BEGINNING + text("log", header.log()) + "," + text("job", header.job());
    }
    if (line instanceof LogLine.Round round) {
      return event("round")
          + ","
          + text("queue", round.queue())
          + ",\"unfinished\":"
          + round.unfinished();
    }
    if (line instanceof LogLine.GivenUp givenUp) {
      return GIVEN_UP
          + ","
          + text("job", givenUp.job())
          + ","
          + text("items", words(givenUp.items()))
          + (givenUp.superseded().isEmpty()
              ? ""
              : "," + text("superseded", words(givenUp.superseded())));
    }
    if (line instanceof LogLine.Duplicate duplicate) {
      return event("duplicate") + id(duplicate.id());
    }
    if (line instanceof LogLine.Oversized large) {
      String fingerprint = text("fingerprint", HexFormat.of().toHexDigits(large.fingerprint()));
      return event("oversized")
          + ","
          + text("file", large.file())
          + id(large.id())
          + ","
          + fingerprint
          + large.details().members();
    }
    if (line instanceof LogLine.EndMessage end) {
      return event(end.stale() ? "stale-end-message" : "end-message")
          + ","
          + body(end.body())
          + id(end.id())
          + end.details().members();
    }
    if (line instanceof LogLine.End end) {
      return event("end")
          + ","
          + text("reason", end.reason().word)
          + ",\"waiting\":"
          + end.waiting()
          + (end.consumers() == 0 ? "" : ",\"consumers\":" + end.consumers());
    }
    if (line == LogLine.Consumer.RESIZED) {
      return event("consuming") + ",\"resized\":true";
    }
    return event(((LogLine.Consumer) line).name().toLowerCase(Locale.ROOT));
  }

  private static String event(String name) {
    return "{" + text("event", name);
  }

  private static String id(String id) {
    return id.isEmpty() ? "" : "," + text("id", id);
  }

  private static String body(Bytes body) {
    return isText(body)
        ? text("body", body.text())
        : text("base64", Base64.getEncoder().encodeToString(body.array()));
  }

  private static String text(String name, String value) {
    return '"'
        + name
        + "\":\""
        + new String(JsonStringEncoder.getInstance().quoteAsString(value))
        + '"';
  }

  /** Returns whether a body is UTF-8 without control characters, apart from those of plain text. */
  static boolean isText(Bytes body) {
    boolean ascii = true;
    for (byte each : body.array()) {
      if (each >= 0 && each < ' ' && each != '\n' && each != '\r' && each != '\t' && each != 0x1b) {
        return false;
      }
      ascii &= each >= 0;
    }
    return ascii || body.isUtf8();
  }

  /** Parses a line without its newline. Returns null if it is no line of a log. */
  static @Nullable LogLine decode(byte[] line) {
    if (line.length < 2 || line[0] != '{' || line[1] == 0) {
      return null;
    }
    Map<String, String> members = new HashMap<>();
    try (JsonParser json = JSON.createParser(line)) {
      json.nextToken();
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        JsonToken value = json.nextToken();
        members.put(name, value.isScalarValue() ? json.getText() : "");
        json.skipChildren();
      }
      return json.nextToken() == null ? lineOf(members) : null;
    } catch (IOException | IllegalArgumentException e) {
      return null;
    }
  }

  private static @Nullable LogLine lineOf(Map<String, String> members) {
    String id = members.getOrDefault("id", "");
    LoggedDetails details = LoggedDetails.in(members);
    return switch (members.getOrDefault("event", "")) {
      case "" -> new LogLine.Item(bodyIn(members), id, details, members.containsKey("repeat"));
      case "message-log" ->
          required(members, "version").equals("1")
              ? new LogLine.Header(required(members, "log"), required(members, "job"))
              : null;
      case "round" ->
          new LogLine.Round(
              required(members, "queue"), Long.parseLong(members.getOrDefault("unfinished", "-1")));
      case "given-up" ->
          new LogLine.GivenUp(
              required(members, "job"),
              indexesIn(required(members, "items")),
              indexesIn(members.getOrDefault("superseded", "")));
      case "duplicate" -> new LogLine.Duplicate(id);
      case "oversized" ->
          new LogLine.Oversized(
              required(members, "file"),
              id,
              details,
              HexFormat.fromHexDigitsToLong(required(members, "fingerprint")));
      case "end-message" ->
          new LogLine.EndMessage(bodyIn(members), id, details, /* stale= */ false);
      case "stale-end-message" ->
          new LogLine.EndMessage(bodyIn(members), id, details, /* stale= */ true);
      case "end" ->
          new LogLine.End(
              EndReason.of(required(members, "reason")),
              Long.parseLong(required(members, "waiting")),
              Integer.parseInt(members.getOrDefault("consumers", "0")));
      case "consuming" ->
          members.containsKey("resized") ? LogLine.Consumer.RESIZED : LogLine.Consumer.CONSUMING;
      case "stopping" -> LogLine.Consumer.STOPPING;
      case "stopped" -> LogLine.Consumer.STOPPED;
      default -> null;
    };
  }

  private static BitSet indexesIn(String words) {
    BitSet indexes = new BitSet();
    for (String word : words.isEmpty() ? new String[0] : words.split(" ", -1)) {
      int index = Integer.parseInt(word);
      if (index < 0) {
        throw new IllegalArgumentException("negative index");
      }
      indexes.set(index);
    }
    return indexes;
  }

  private static Bytes bodyIn(Map<String, String> members) {
    String text = members.get("body");
    return text != null
        ? Bytes.utf8(text)
        : Bytes.wrap(Base64.getDecoder().decode(required(members, "base64")));
  }

  private static String required(Map<String, String> members, String name) {
    String value = members.get(name);
    if (value == null) {
      throw new IllegalArgumentException("missing " + name);
    }
    return value;
  }
}
