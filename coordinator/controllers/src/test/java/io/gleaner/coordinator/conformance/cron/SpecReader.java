package io.gleaner.coordinator.conformance.cron;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.controller.cronjob.CronJobSpec;
import io.gleaner.failure.GleanerException;
import org.jspecify.annotations.Nullable;

/** Reads a CronJob's spec as recordings have it. */
final class SpecReader {
  private SpecReader() {}

  static CronJobSpec read(@Nullable JsonNode spec) {
    try {
      return CronJobSpec.read(spec == null ? NullNode.instance : spec);
    } catch (GleanerException unreadable) {
      throw new MalformedRecordingException(String.valueOf(unreadable.getMessage()));
    }
  }

  /** The spec itself, if it can be read. */
  static JsonNode typed(@Nullable JsonNode spec) {
    read(spec);
    return spec == null ? NullNode.instance : spec;
  }

  /** The same, of a spec as the API server stored it: what has a default must be there. */
  static CronJobSpec readDefaulted(String where, JsonNode spec) {
    JsonFields fields = new JsonFields(where, spec);
    for (String field :
        new String[] {
          "concurrencyPolicy", "suspend", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"
        }) {
      fields.required(field, fields.node(field));
    }
    return read(spec);
  }

  /** Changes a spec by a JSON merge patch, of which recordings only have the flat kind. */
  static void patch(ObjectNode spec, JsonNode patch) {
    new JsonFields("patch", patch);
    patch
        .properties()
        .forEach(field -> {
          if (field.getValue().isNull()) {
            spec.remove(field.getKey());
          } else {
            spec.set(field.getKey(), field.getValue());
          }
        });
  }
}
