package io.gleaner.coordinator.applied.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.failure.GleanerException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The condition of {@code wait --for}. It is evaluated on the JSON that {@code get -o json} prints
 * for an object.
 */
public sealed interface WaitCondition {
  /** Parses {@code create}, {@code delete}, {@code condition=NAME[=VALUE]} or a JSONPath test. */
  static WaitCondition parse(String text) {
    Matcher path = Pattern.compile("jsonpath=(\\{.*}|[^={]+)(?:=(.*))?").matcher(text);
    if (path.matches()) {
      return new FieldValue(JsonPathTemplate.parseExpression(path.group(1)), path.group(2));
    }
    String[] parts = text.toLowerCase(Locale.ROOT).split("=", -1);
    if (parts.length == 1 && (parts[0].equals("delete") || parts[0].equals("create"))) {
      return new Existence(parts[0].equals("create"));
    }
    if (parts[0].equals("condition") && (parts.length == 2 || parts.length == 3)) {
      return new Condition(parts[1], parts.length == 3 ? parts[2] : "true");
    }
    throw GleanerException.configuration(
        "--for must be condition=NAME, condition=NAME=VALUE, jsonpath={PATH}=VALUE, create or delete, not "
            + text
            + ".");
  }

  /** Returns whether the wait is over. The object is a missing node if it does not exist. */
  boolean isMet(JsonNode object);

  /** Waits until the object exists, or until it does not. */
  record Existence(boolean exists) implements WaitCondition {
    @Override
    public boolean isMet(JsonNode object) {
      return object.isMissingNode() != exists;
    }
  }

  /** Waits for an entry of {@code status.conditions}. Type and status are in lower case. */
  record Condition(String type, String status) implements WaitCondition {
    @Override
    public boolean isMet(JsonNode object) {
      return find(object).isPresent();
    }

    /** Returns the matching entry of {@code status.conditions}, if the object has one. */
    public Optional<JsonNode> find(JsonNode object) {
      return object
          .at("/status/conditions")
          .valueStream()
          .filter(entry -> entry.path("type").asText().equalsIgnoreCase(type))
          .filter(entry -> entry.path("status").asText().equalsIgnoreCase(status))
          .findFirst();
    }
  }

  /**
   * Waits until a field has the given value. If {@code value} is null, any non-empty value is
   * enough.
   */
  record FieldValue(JsonPathTemplate path, @Nullable String value) implements WaitCondition {
    @Override
    public boolean isMet(JsonNode object) {
      String found;
      try {
        found = path.render(object);
      } catch (GleanerException indexOutOfBounds) {
        // An index is out of bounds. Keep waiting, because a list such as status.conditions may
        // still grow.
        return false;
      }
      return value == null ? !found.isEmpty() : found.equals(value);
    }
  }
}
