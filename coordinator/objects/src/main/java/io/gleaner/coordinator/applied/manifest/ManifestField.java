package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gleaner.coordinator.applied.manifest.Findings.Position;
import java.util.List;
import java.util.Map;

/**
 * One field of a manifest with its position in the file, used for validation. An instance can also
 * represent a field that is absent.
 *
 * @param path the full path, such as {@code spec.template.spec.containers[0].image}; empty for the
 *     top-level object
 * @param name the last part of the path, or the index of a list element
 * @param at the position of the field's name, or of the start of a list element
 * @param valueAt the position at which the value begins
 * @param json the value, without null fields; callers must not modify it
 * @param values an object's fields by name in file order, including null ones, or a list's elements
 *     by index
 */
public record ManifestField(
    Findings findings,
    String path,
    String name,
    Position at,
    Position valueAt,
    JsonNode json,
    Map<String, ManifestField> values) {
  /**
   * Returns a child by field name or list index. If there is none, the result is not {@link #isSet
   * set}.
   */
  public ManifestField get(String part) {
    String child = path.isEmpty() ? part : path + "." + part;
    JsonNode missingNode = MissingNode.getInstance();
    // An absent field takes its parent's position, so that errors about it point at the parent.
    return values.getOrDefault(
        part, new ManifestField(findings, child, part, at, valueAt, missingNode, Map.of()));
  }

  /** Returns this object's fields in file order, including null ones, or this list's elements. */
  public List<ManifestField> parts() {
    return List.copyOf(values.values());
  }

  /** Returns true if the field is present and not null. */
  public boolean isSet() {
    return !json.isMissingNode() && !json.isNull();
  }

  /** Returns true if the field is absent, null, false, or an empty list, object or string. */
  public boolean isEmptyOrFalse() {
    return !isSet()
        || (json.isEmpty() && json.asText().isEmpty())
        || (json.isBoolean() && !json.booleanValue());
  }

  /** Returns the value as text, or an empty string if it is unset, a list or an object. */
  public String text() {
    return isSet() ? json.asText() : "";
  }

  /** Describes the value for an error message, such as {@code a list} or {@code the number 3}. */
  public String description() {
    if (isData(path) && json.isValueNode() && !json.isNull()) {
      return json.isTextual() ? "a string" : json.isNumber() ? "a number" : "a boolean";
    }
    return switch (json.getNodeType()) {
      case OBJECT -> "an object with fields";
      case ARRAY -> "a list";
      case STRING -> {
        String text = json.textValue();
        String shown = text.length() <= 40 ? text : text.substring(0, 40) + "…";
        yield "the string \"" + shown.replaceAll("\\p{Cntrl}", "?") + "\"";
      }
      case NUMBER -> "the number " + json.asText();
      case BOOLEAN, NULL, MISSING, BINARY, POJO -> json.asText();
    };
  }

  /**
   * Returns whether a path leads into the data of a ConfigMap or Secret. Messages never show such
   * values.
   */
  static boolean isData(String path) {
    return ConfigManifests.DATA_FIELDS.stream()
        .anyMatch(field -> path.equals(field) || path.startsWith(field + "."));
  }

  /** Records an error at the position of this field's name. */
  public void problem(String message) {
    findings.problem(at, path, message);
  }

  /** Records an error at the position of this field's value. */
  public void wrongValue(String message) {
    findings.problem(valueAt, path, message);
  }

  /**
   * Records an error about the nested field with the given path. If that field is absent, the error
   * points at its nearest ancestor that is present.
   */
  public void problem(String field, String message) {
    ManifestField child = this;
    for (String step : field.split("[.\\[\\]]+", -1)) {
      child = child.get(step);
    }
    findings.problem(child.at, field, message);
  }

  /**
   * Records that a required field of this object is missing. The explanation {@code why} may be
   * empty.
   */
  public void missing(String field, String why) {
    String sentence = "Required value" + (why.isEmpty() ? "" : ": " + why);
    findings.problem(valueAt, get(field).path(), sentence);
  }

  /** Records a warning that this field behaves differently here than in a Kubernetes cluster. */
  public void warning(String sentence) {
    findings.warning(at, sentence);
  }

  /** Records that this field is ignored because it has no meaning outside a cluster. */
  public void ignored() {
    findings.ignored(at, path);
  }
}
