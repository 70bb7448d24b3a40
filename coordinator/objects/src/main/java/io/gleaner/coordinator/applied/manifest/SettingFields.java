package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The fields of a WorkQueueJob that derive from the declarations in {@link JobSettings}. */
final class SettingFields {
  /** The settings by their paths below {@code spec}. */
  private static final Map<String, Setting<?>> BY_PATH = byPath();

  private SettingFields() {}

  private static Map<String, Setting<?>> byPath() {
    Map<String, Setting<?>> settings = new LinkedHashMap<>();
    for (Setting<?> setting : JobSettings.all()) {
      String path = setting.field();
      // The fields that a batch/v1 Job also has are read and validated by the rules of Kubernetes.
      if (path != null && !WorkQueueSpec.JOB_FIELDS.contains(path)) {
        settings.put(path, setting);
      }
    }
    return settings;
  }

  /**
   * Returns the names and schema types of the fields of one object.
   *
   * @param prefix the object's path with a final dot, or an empty string for {@code spec} itself
   */
  static Map<String, String> types(String prefix) {
    Map<String, String> types = new HashMap<>();
    BY_PATH.forEach((path, setting) -> {
      if (path.startsWith(prefix) && path.indexOf('.', prefix.length()) < 0) {
        types.put(
            path.substring(prefix.length()),
            setting.type().fieldType()
                + (setting.takesPlaceholder() ? ManifestSchema.OR_PLACEHOLDER : ""));
      }
    });
    return types;
  }

  /** Reads the settings of a spec that conforms to the schema. */
  static Settings read(JsonNode spec) {
    Settings settings = Settings.NONE;
    for (Map.Entry<String, Setting<?>> field : BY_PATH.entrySet()) {
      JsonNode value = spec.at("/" + field.getKey().replace('.', '/'));
      if (!value.isMissingNode() && !value.isNull()) {
        settings = settings.withAll(field.getValue().fromField(texts(value)));
      }
    }
    return settings;
  }

  /** Returns a value's text, or the text of each entry, as it would be written after a flag. */
  private static List<String> texts(JsonNode value) {
    if (value.isObject()) {
      return value.propertyStream().map(it -> it.getKey() + "=" + it.getValue().asText()).toList();
    }
    return value.isArray()
        ? value.valueStream().map(entry -> entry.isObject() ? rule(entry) : entry.asText()).toList()
        : List.of(value.asText());
  }

  /** Returns an entry of {@code onExit} in the syntax of {@code --on-exit}. */
  static String rule(JsonNode rule) {
    return rule.path("codes").asText() + "=" + rule.path("action").asText();
  }
}
