package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.ConfigData;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.controller.job.spec.ErrorList;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Validates ConfigMaps and Secrets and converts them to their stored form. Error messages never
 * include a data value.
 */
final class ConfigManifests {
  /** The fields whose entries are the object's data. */
  static final List<String> DATA_FIELDS = List.of("data", "binaryData", "stringData");

  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern KEY = Pattern.compile("(?!\\.$|\\.\\.)[-._a-zA-Z0-9]{1,253}");

  private ConfigManifests() {}

  static void check(Kind kind, ManifestField object, String name) {
    ErrorList errors = new ErrorList();
    errors.name(name);
    errors.errors().forEach(error -> object.problem(error.field(), error.message()));
    Map<String, Integer> sizes = new HashMap<>();
    for (String field : DATA_FIELDS) {
      for (ManifestField entry : object.get(field).parts()) {
        if (!KEY.matcher(entry.name()).matches()) {
          entry.problem(
              "a key must consist of at most 253 letters, digits, '-', '_' and '.', and must not be '.' or begin with '..'.");
        }
        if (sizes.put(entry.name(), size(kind, field, entry)) != null && kind == Kind.CONFIG_MAP) {
          entry.problem("this key is in both data and binaryData.");
        }
      }
    }
    if (sizes.values().stream().mapToLong(Integer::longValue).sum() > MAX_BYTES) {
      object.problem("data", "a %s may hold at most 1 MiB.".formatted(kind.text()));
    }
  }

  private static int size(Kind kind, String field, ManifestField entry) {
    if (!field.equals(kind == Kind.SECRET ? "data" : "binaryData")) {
      return entry.text().getBytes(StandardCharsets.UTF_8).length;
    }
    try {
      return ConfigData.decode(entry.text()).length;
    } catch (IllegalArgumentException e) {
      String plain = kind == Kind.SECRET ? "stringData" : "data";
      entry.wrongValue(
          "must be base64. Encode the value, or put it under %s as plain text.".formatted(plain));
      return 0;
    }
  }

  /** Copies a checked object's contents. A Secret's {@code stringData} is merged into its data. */
  static void copyContents(Kind kind, ManifestField object, ObjectNode document) {
    for (String field : DATA_FIELDS) {
      boolean encode = field.equals("stringData");
      for (ManifestField entry : object.get(field).parts()) {
        byte[] bytes = entry.text().getBytes(StandardCharsets.UTF_8);
        document
            .withObjectProperty(encode ? "data" : field)
            .put(entry.name(), encode ? Base64.getEncoder().encodeToString(bytes) : entry.text());
      }
    }
    if (object.get("immutable").isSet()) {
      document.set("immutable", object.get("immutable").json());
    }
    if (kind == Kind.SECRET) {
      document.put(
          "type", object.get("type").isEmptyOrFalse() ? "Opaque" : object.get("type").text());
    }
  }
}
