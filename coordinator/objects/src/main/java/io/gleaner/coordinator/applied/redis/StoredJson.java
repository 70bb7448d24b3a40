package io.gleaner.coordinator.applied.redis;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.controller.job.CompletionSlot;
import io.gleaner.failure.GleanerException;
import java.time.Instant;

/**
 * Converts objects, worker records and events to and from their stored JSON. Each record component
 * becomes a field of the same name, and null components are omitted.
 */
final class StoredJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addMixIn(Instant.class, InstantMixIn.class)
          .addMixIn(StoredObject.class, FlattenMixIn.class)
          .addMixIn(Owner.class, FlattenMixIn.class)
          .addMixIn(WorkerRecord.class, FlattenMixIn.class)
          .addHandler(new ObjectUpgrade.ConstantNames())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .build();

  /**
   * A Jackson mix-in that writes the fields of {@code key} and {@code place} directly into the
   * enclosing JSON object.
   */
  @SuppressWarnings("UnusedMethod") // Jackson reads the annotations.
  private interface FlattenMixIn {
    @JsonUnwrapped
    ObjectKey key();

    @JsonUnwrapped
    CompletionSlot place();

    /**
     * The version is left out of the JSON, because the Lua script assigns it and stores it as a
     * prefix.
     */
    @JsonIgnore
    long resourceVersion();
  }

  /** A Jackson mix-in that stores an {@link Instant} as ISO 8601 text. */
  private interface InstantMixIn {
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
          "An applied object was stored by a newer version of Gleaner, or is damaged, and this version cannot read it. Upgrade Gleaner; see docs/reference/compatibility.md.",
          e);
    }
  }

  /**
   * Parses a stored object, whose format is {@code VERSION UID JSON}. The Lua scripts read only the
   * first two parts.
   */
  static StoredObject object(String text) {
    String[] parts = text.split(" ", 3);
    return read(ObjectUpgrade.inCurrentFormat(parts[2]), StoredObject.class)
        .at(Long.parseLong(parts[0]));
  }
}
