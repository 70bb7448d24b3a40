package io.gleaner.coordinator.control.redis;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.control.StoredObject.Owner;
import io.gleaner.coordinator.control.WorkerRecord;
import io.gleaner.coordinator.job.CompletionSlot;
import io.gleaner.failure.GleanerException;
import java.time.Instant;

/** Objects, workers' records and events as JSON texts: their components by name, but for nulls. */
final class StoredJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addMixIn(Instant.class, Text.class)
          .addMixIn(StoredObject.class, Flat.class)
          .addMixIn(Owner.class, Flat.class)
          .addMixIn(WorkerRecord.class, Flat.class)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultPropertyInclusion(JsonInclude.Value.ALL_NON_NULL)
          .build();

  /** These components' own components stand beside the others. */
  @SuppressWarnings("UnusedMethod") // Jackson reads the annotations.
  private interface Flat {
    @JsonUnwrapped
    ObjectKey key();

    @JsonUnwrapped
    CompletionSlot place();

    /** The version stands before the JSON: the scripts give it. */
    @JsonIgnore
    long resourceVersion();
  }

  /** A time is its text. */
  private interface Text {
    @JsonCreator
    static Instant parse(CharSequence text) {
      return Instant.parse(text);
    }

    @Override
    @JsonValue
    String toString();
  }

  static String write(Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  static <T> T read(String text, Class<T> type) {
    try {
      return MAPPER.readValue(text, type);
    } catch (JsonProcessingException e) {
      throw GleanerException.configuration(
          "What was applied is kept as another version of Gleaner writes it: go on with that"
              + " version, or delete what it has kept and apply it again (the keys"
              + " gleaner:{control:default}:* in Redis; without servers of your own, the folder"
              + " gleaner/coordinator in XDG_STATE_HOME).",
          e);
    }
  }

  /** An object as it is kept: {@code VERSION UID JSON}, of which the scripts read the first two. */
  static StoredObject object(String text) {
    String[] parts = text.split(" ", 3);
    return read(parts[2], StoredObject.class).at(Long.parseLong(parts[0]));
  }
}
