package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.NullMarked;

/** Parses JSON for tests. */
@NullMarked
public final class Json {
  private Json() {}

  /** Parses a JSON object. */
  public static ObjectNode of(String text) {
    return (ObjectNode) value(text);
  }

  /** Parses any JSON value. */
  public static JsonNode value(String text) {
    try {
      return new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
