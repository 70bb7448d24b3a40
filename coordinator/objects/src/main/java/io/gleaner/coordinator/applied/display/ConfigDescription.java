package io.gleaner.coordinator.applied.display;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.objects.ConfigData;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.StoredObject;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Describes ConfigMaps, Secrets and references to them. A Secret's values are never shown. */
final class ConfigDescription {
  private ConfigDescription() {}

  /** Returns the part of {@code describe} that follows the object's metadata. */
  static String contents(StoredObject object) {
    if (object.key().kind() == Kind.SECRET) {
      String type = object.manifest().path("type").asText();
      return "\nType:  " + type + "\n\nData\n====\n" + sizes(ConfigData.data(object));
    }
    StringBuilder text = new StringBuilder("\nData\n====\n");
    ConfigData.data(object)
        .forEach((key, value) ->
            text.append(key + ":\n----\n" + new String(value, StandardCharsets.UTF_8) + "\n\n"));
    return text + "\nBinaryData\n====\n" + sizes(ConfigData.binaryData(object));
  }

  private static String sizes(Map<String, byte[]> entries) {
    TabWriter out = TabWriter.describing();
    entries.forEach((key, value) -> out.line(key + ":\t" + value.length + " bytes"));
    return out.toString();
  }

  /** Returns the tab-separated cells that describe one entry of {@code envFrom}. */
  static String envFrom(JsonNode source) {
    boolean secret = source.has("secretRef");
    JsonNode reference = source.path(secret ? "secretRef" : "configMapRef");
    String prefix = source.path("prefix").asText("");
    return reference.path("name").asText()
        + (secret ? "\tSecret" : "\tConfigMap")
        + (prefix.isEmpty() ? "" : " with prefix '" + prefix + "'")
        + optional(reference);
  }

  /** Returns a variable's literal value, or says where its value comes from. */
  static String value(JsonNode variable) {
    JsonNode source = variable.path("valueFrom");
    if (source.isEmpty()) {
      return variable.path("value").asText("");
    }
    if (source.has("fieldRef")) {
      return "(v1:" + source.at("/fieldRef/fieldPath").asText() + ")";
    }
    if (source.has("resourceFieldRef")) {
      return "(" + source.at("/resourceFieldRef/resource").asText() + ")";
    }
    boolean secret = source.has("secretKeyRef");
    JsonNode reference = source.path(secret ? "secretKeyRef" : "configMapKeyRef");
    return "<set to the key '%s' %s '%s'>%s"
        .formatted(
            reference.path("key").asText(),
            secret ? "in secret" : "of config map",
            reference.path("name").asText(),
            optional(reference));
  }

  private static String optional(JsonNode reference) {
    return "\tOptional: " + reference.path("optional").asBoolean();
  }
}
