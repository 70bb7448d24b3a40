package io.gleaner.api;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.datatype.jsr310.ser.ZonedDateTimeSerializer;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Objects;

/**
 * Converts the caller's objects to JSON and back, with {@code java.time} and the Jackson modules
 * that the caller has.
 */
final class Json {
  // A later module overrides an earlier one, and one that is found again is ignored.
  private static final JsonMapper MAPPER =
      configure(JsonMapper.builder().addModules(new JavaTimeModule(), zones()).findAndAddModules());

  /** Writes what 0.6.0 wrote, which is a {@link ZonedDateTime} with its offset alone. */
  private static final JsonMapper WITHOUT_ZONES =
      configure(JsonMapper.builder().findAndAddModules().addModule(new JavaTimeModule()));

  private Json() {}

  private static JsonMapper configure(JsonMapper.Builder builder) {
    return builder
        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        // A missing number must not become 0, nor 19.99 become 19.
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
        // A Job resumes only with the same bytes, and the order of a map may differ between runs.
        .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
        .build();
  }

  /**
   * Jackson's feature WRITE_DATES_WITH_ZONE_ID would override the pattern of a field's annotation.
   */
  private static SimpleModule zones() {
    return new SimpleModule("gleaner-zones")
        .addSerializer(
            ZonedDateTime.class, new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME))
        .addKeySerializer(
            ZonedDateTime.class,
            new JsonSerializer<ZonedDateTime>() {
              @Override
              public void serialize(
                  ZonedDateTime key, JsonGenerator json, SerializerProvider provider)
                  throws IOException {
                json.writeFieldName(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(key));
              }
            });
  }

  /** Throws an {@link IllegalArgumentException} if the value cannot be written as JSON. */
  static String write(Object value) {
    return write(value, MAPPER);
  }

  /**
   * Writes an item of a Job whose input rule has no {@link
   * io.gleaner.coordinator.input.InputRule#zones}.
   */
  static String writeWithoutZones(Object value) {
    return write(value, WITHOUT_ZONES);
  }

  private static String write(Object value, JsonMapper mapper) {
    try {
      return mapper.writeValueAsString(Objects.requireNonNull(value, "An item is null."));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "A %s cannot be written as JSON: %s"
              .formatted(value.getClass().getName(), e.getOriginalMessage()),
          e);
    }
  }

  /** Throws an {@link IOException} with a one-line message unless the bytes are such an object. */
  static <T> T read(byte[] json, Class<T> type) throws IOException {
    String problem = "cannot be read as %s: %s";
    T value;
    try {
      value = MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new IOException(problem.formatted(type.getSimpleName(), e.getOriginalMessage()), e);
    }
    if (value == null) {
      throw new IOException(problem.formatted(type.getSimpleName(), "it is null"));
    }
    return value;
  }
}
