package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Spelling;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.notation.Quantities;
import io.gleaner.resources.MemorySize;
import io.gleaner.settings.ItemValue;
import io.gleaner.settings.WarnSignal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Checks a manifest against the schemas of Kubernetes 1.36 and of Gleaner's own kinds. It reports
 * fields that are unknown, missing or of the wrong type.
 */
final class ManifestSchema {
  /** Matches a Kubernetes {@code resource.Quantity}, such as 1.5, 100m, 2Gi or 1e3. */
  private static final Pattern QUANTITY =
      Pattern.compile("[+-]?(?=.*[0-9])[0-9]*\\.?[0-9]*([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?");

  /** Ends the name of a type whose values may also be texts with a placeholder. */
  static final String OR_PLACEHOLDER = "OrPlaceholder";

  private static final String AN_OBJECT = "an object with fields";

  /**
   * The type that a value must have.
   *
   * @param description names the type in error messages
   * @param fits tests whether a value has the right JSON type
   * @param read parses the value's text, and throws a {@code GleanerException} if it is invalid
   */
  private record ValueType(
      String description, Predicate<JsonNode> fits, Function<String, Object> read) {
    ValueType(String description, Predicate<JsonNode> fits) {
      this(description, fits, text -> text);
    }
  }

  private static final Predicate<JsonNode> TEXT = JsonNode::isTextual;
  private static final Predicate<JsonNode> INTEGER = JsonNode::isIntegralNumber;

  /** Maps the name of each object type to the names and types of its fields. */
  private final Map<String, Map<String, FieldType>> objects = new HashMap<>();

  /**
   * A field's type as the schema files write it: {@code string}, {@code PodSpec}, {@code
   * []Container} for a list or {@code {}string} for a map. A trailing {@code !} marks a required
   * field.
   *
   * @param shape {@code []} for a list, {@code {}} for a map, or empty for a single value
   */
  private record FieldType(String shape, String name, boolean required) {
    @JsonCreator
    static FieldType parse(String text) {
      boolean required = text.endsWith("!");
      String type = required ? text.substring(0, text.length() - 1) : text;
      return type.startsWith("[]") || type.startsWith("{}")
          ? new FieldType(type.substring(0, 2), type.substring(2), required)
          : new FieldType("", type, required);
    }
  }

  /** Loads the schema files from the class path, and adds the fields of a Job's settings. */
  ManifestSchema() {
    objects.putAll(table("kubernetes-1.36.json", new TypeReference<>() {}));
    objects.putAll(table("gleaner.json", new TypeReference<>() {}));
    addFields("WorkQueueJobSpec", SettingFields.types(""));
    addFields("Handler", SettingFields.types("handler."));
  }

  private void addFields(String object, Map<String, String> types) {
    Map<String, FieldType> fields = new TreeMap<>(Objects.requireNonNull(objects.get(object)));
    types.forEach((name, type) -> fields.put(name, FieldType.parse(type)));
    objects.put(object, fields);
  }

  /**
   * Loads a JSON file from the class path whose entries are keyed by object type and then by field
   * name.
   */
  static <T> Map<String, Map<String, T>> table(
      String name, TypeReference<Map<String, Map<String, T>>> type) {
    try {
      return new ObjectMapper().readValue(PackagedFile.text(ManifestSchema.class, name), type);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("the program's " + name + " cannot be read", e);
    }
  }

  void check(String type, ManifestField value) {
    if (type.endsWith(OR_PLACEHOLDER)) {
      if (value.json().isObject()) {
        value.wrongValue("a placeholder needs quotation marks, as in \"{size}\".");
      } else if (!ItemValue.hasPlaceholder(value.json().asText())) {
        check(type.replace(OR_PLACEHOLDER, ""), value);
      }
      return;
    }
    if (type.equals("stringOrStrings")) {
      if (value.json().isArray()) {
        value.parts().forEach(entry -> check("string", entry));
      } else {
        check("string", value);
      }
      return;
    }
    ValueType wanted = type(type);
    if (!wanted.fits().test(value.json())) {
      boolean quotes = type.equals("string") && value.json().isValueNode();
      String advice = quotes ? " Put it in quotation marks if it is meant as text." : "";
      mustBe(wanted.description(), value, advice);
      return;
    }
    try {
      var _ = wanted.read().apply(value.text());
    } catch (GleanerException e) {
      value.wrongValue(String.valueOf(e.getMessage()));
    }
    if (value.json().isObject() && !type.equals("any")) {
      Map<String, FieldType> known = Objects.requireNonNull(objects.get(type), type);
      value.parts().forEach(field -> field(known, field));
      known.forEach((name, field) -> {
        if (field.required() && !value.get(name).isSet()) {
          value.missing(name, "");
        }
      });
    }
  }

  private void field(Map<String, FieldType> known, ManifestField field) {
    FieldType type = known.get(field.name());
    if (type == null) {
      field.problem("there is no such field." + Spelling.nearest(field.name(), known.keySet()));
    } else if (!field.isSet()) {
      return;
    } else if (type.shape().isEmpty()) {
      check(type.name(), field);
    } else if (type.shape().equals("[]") && !field.json().isArray()) {
      mustBe("a list (each entry after a -)", field, "");
    } else if (type.shape().equals("{}") && !field.json().isObject()) {
      mustBe(AN_OBJECT, field, "");
    } else {
      // A null element is an error, because it would silently become an empty string. In the data
      // of a ConfigMap or Secret it is allowed, because "KEY:" is a common way to write an empty
      // value.
      field.parts().stream()
          .filter(element -> element.isSet() || !ManifestField.isData(element.path()))
          .forEach(element -> check(type.name(), element));
    }
  }

  private static void mustBe(String expected, ManifestField field, String advice) {
    field.wrongValue("must be %s, not %s.%s".formatted(expected, field.description(), advice));
  }

  private static ValueType type(String type) {
    return switch (type) {
      case "any" -> new ValueType("anything", value -> true);
      case "string" -> new ValueType("a string", TEXT);
      case "boolean" -> new ValueType("true or false", JsonNode::isBoolean);
      case "int32" -> new ValueType("a whole number of 32 bits", JsonNode::isInt);
      case "int64" ->
          new ValueType("a whole number of 64 bits", INTEGER.and(JsonNode::canConvertToLong));
      case "intOrString" -> new ValueType("a whole number or a string", TEXT.or(INTEGER));
      case "quantity" ->
          new ValueType(
              "a quantity, as in 500m or 2Gi",
              value -> value.isNumber() || QUANTITY.matcher(value.asText()).matches());
      case "duration" ->
          new ValueType(
              "a duration, as in 500ms, 30s or 5m",
              TEXT.or(value -> value.asText().equals("0")),
              Quantities::duration);
      case "bytes" ->
          new ValueType(
              "a number of bytes, as in 65536 or 1MiB", TEXT.or(INTEGER), Quantities::bytes);
      case "number" -> new ValueType("a number, as in 2 or 0.5", JsonNode::isNumber);
      case "memory" ->
          new ValueType(
              "an amount of memory, as in 500Mi or 2Gi", TEXT.or(INTEGER), MemorySize::parse);
      case "signal" ->
          new ValueType("a signal and a duration, as in USR1@60s", TEXT, WarnSignal::parse);
      case "rate" ->
          new ValueType("a rate, as in 5/s, 100/m or 1000/h", TEXT, Quantities::stepMicros);
      default -> new ValueType(AN_OBJECT, JsonNode::isObject);
    };
  }
}
