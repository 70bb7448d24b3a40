package io.gleaner.ledger;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The members of a JSON object, in their order, each with its value as unchanged JSON text. A value
 * is decoded only on request, and one of another type counts as missing. It is immutable.
 *
 * <p>This class does not use Jackson's parser, because starting that slows a short run.
 */
final class JsonMembers {
  static final JsonMembers EMPTY = new JsonMembers(Map.of());

  private final Map<String, String> values;

  private JsonMembers(Map<String, String> values) {
    this.values = Collections.unmodifiableMap(values);
  }

  /** Splits a JSON object into its members. Any other text has none. */
  static JsonMembers parse(String json) {
    String text = json.strip();
    if (!text.startsWith("{") || !text.endsWith("}")) {
      return EMPTY;
    }
    Map<String, String> values = new LinkedHashMap<>();
    int last = text.length() - 1;
    for (int at = 0; at < last; ) {
      int colon = find(text, at + 1, ':');
      int end = find(text, colon + 1, ',');
      Optional<String> name = unquote(text.substring(at + 1, colon).strip());
      if (name.isEmpty() || colon >= last || end > last) {
        return EMPTY;
      }
      values.put(name.get(), text.substring(colon + 1, end).strip());
      at = end;
    }
    return new JsonMembers(values);
  }

  /**
   * Returns the position of the next separator outside strings and nested values, or of the
   * object's closing brace. Returns the text's length if there is neither.
   */
  private static int find(String text, int from, char separator) {
    int depth = 0;
    boolean inString = false;
    for (int at = from; at < text.length(); at++) {
      char c = text.charAt(at);
      if (c == '"') {
        inString = !inString;
      } else if (inString) {
        at += c == '\\' ? 1 : 0;
      } else if (depth == 0 && (c == separator || at == text.length() - 1)) {
        return at;
      } else if (c == '{' || c == '[') {
        depth++;
      } else if (c == '}' || c == ']') {
        depth--;
      }
    }
    return text.length();
  }

  private static Optional<String> unquote(String json) {
    int last = json.length() - 1;
    if (last < 1 || json.charAt(0) != '"' || json.charAt(last) != '"') {
      return Optional.empty();
    }
    StringBuilder text = new StringBuilder(last);
    try {
      for (int at = 1; at < last; at++) {
        char c = json.charAt(at);
        if (c != '\\') {
          text.append(c);
        } else if (json.charAt(++at) == 'u') {
          text.append((char) Integer.parseInt(json, at + 1, at + 5, 16));
          at += 4;
        } else {
          text.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(json.charAt(at))));
        }
      }
    } catch (NumberFormatException | IndexOutOfBoundsException invalidEscape) {
      return Optional.empty();
    }
    return Optional.of(text.toString());
  }

  static String quote(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }

  /** Returns the JSON text of each member, by name. */
  Map<String, String> asMap() {
    return values;
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  boolean isTrue(String name) {
    return values.getOrDefault(name, "").equals("true");
  }

  Optional<String> text(String name) {
    return unquote(values.getOrDefault(name, ""));
  }

  /** Returns a whole number, or 0 if it is missing. */
  long number(String name) {
    try {
      return Long.parseLong(values.getOrDefault(name, "0"));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  JsonMembers object(String name) {
    return parse(values.getOrDefault(name, ""));
  }

  /** Returns a copy with this JSON text as a member's value. A new member comes last. */
  JsonMembers withJson(String name, String json) {
    Map<String, String> copy = new LinkedHashMap<>(values);
    copy.put(name, json);
    return new JsonMembers(copy);
  }

  JsonMembers with(String name, String value) {
    return withJson(name, quote(value));
  }

  JsonMembers with(String name, boolean value) {
    return withJson(name, String.valueOf(value));
  }

  JsonMembers with(String name, long value) {
    return withJson(name, String.valueOf(value));
  }

  JsonMembers with(String name, JsonMembers value) {
    return withJson(name, value.toString());
  }

  /** Returns this object if the condition holds, and otherwise a copy without the member. */
  JsonMembers keepIf(String name, boolean condition) {
    return condition ? this : without(name);
  }

  JsonMembers without(String name) {
    Map<String, String> copy = new LinkedHashMap<>(values);
    copy.remove(name);
    return new JsonMembers(copy);
  }

  /** Returns the object as JSON, without white space between its members. */
  @Override
  public String toString() {
    StringJoiner json = new StringJoiner(",", "{", "}");
    for (Map.Entry<String, String> member : values.entrySet()) {
      json.add(quote(member.getKey()) + ":" + member.getValue());
    }
    return json.toString();
  }
}
