package io.gleaner.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.item.Bytes;
import io.gleaner.worker.cli.HostedHandler;
import io.gleaner.worker.handler.PermanentFailure;
import java.io.IOException;
import java.util.Objects;

/** Converts the caller's objects to JSON and back, with the Jackson modules that it has. */
final class Json {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .findAndAddModules()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          // A missing number must not become 0, nor 19.99 become 19.
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          // A Job resumes only with the same bytes, and the order of a map may differ between runs.
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build();

  private Json() {}

  /** Throws an {@link IllegalArgumentException} if the value cannot be written as JSON. */
  static String write(Object value) {
    try {
      return MAPPER.writeValueAsString(Objects.requireNonNull(value, "An item is null."));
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

  static <T> HostedHandler host(Class<T> type, JsonHandler<? super T> handler) {
    Objects.requireNonNull(type);
    return new HostedHandler(
        (context, item) -> {
          T parsed;
          try {
            parsed = read(item.array(), type);
          } catch (IOException e) {
            throw new PermanentFailure("the item " + e.getMessage(), e.getCause());
          }
          Object result = handler.handle(context, parsed);
          try {
            return result == null ? Bytes.EMPTY : Bytes.utf8(write(result) + "\n");
          } catch (IllegalArgumentException e) {
            // A retry would repeat the item's side effects, and fail in the same way.
            throw new PermanentFailure(String.valueOf(e.getMessage()), e.getCause());
          }
        },
        handler.getClass());
  }
}
