package io.gleaner.coordinator.controller.job.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException.Reference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.LogicalType;
import io.gleaner.failure.GleanerException;
import java.util.stream.Collectors;

/**
 * Converts between JSON and records as strictly as Kubernetes does for its Go structs: unknown
 * fields are rejected, and no value is coerced to another type.
 */
public final class GoJson {
  private static final JsonMapper STRICT_MAPPER =
      JsonMapper.builder()
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail))
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  /**
   * Writes field names in UpperCamelCase, because the API server's error messages show a struct
   * with its Go field names.
   */
  private static final JsonMapper GO_NAMES_MAPPER =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
          .build();

  private GoJson() {}

  /**
   * Converts a JSON object to a record.
   *
   * @param path where the object is in the manifest, such as {@code spec}; used in error messages
   * @throws GleanerException a configuration error that names the field, if a field is unknown or
   *     has the wrong type
   */
  public static <T> T read(String path, JsonNode sent, Class<T> type) {
    try {
      if (sent.isObject()) {
        return STRICT_MAPPER.convertValue(sent, type);
      }
    } catch (IllegalArgumentException e) {
      if (!(e.getCause() instanceof MismatchedInputException mismatch)) {
        throw e;
      }
      String field = mismatch.getPath().stream().map(GoJson::step).collect(Collectors.joining());
      String problem =
          mismatch instanceof UnrecognizedPropertyException
              ? "there is no such field"
              : "expected " + mismatch.getTargetType().getSimpleName();
      throw GleanerException.configuration("%s%s: %s.".formatted(path, field, problem));
    }
    throw GleanerException.configuration("%s: expected an object, not %s.".formatted(path, sent));
  }

  private static String step(Reference step) {
    return step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName();
  }

  /** Converts a record to JSON, omitting null fields. */
  public static ObjectNode write(Object value) {
    return STRICT_MAPPER.valueToTree(value);
  }

  /** Converts a value to the JSON form that the API server uses in its error messages. */
  static JsonNode shown(Object value) {
    return GO_NAMES_MAPPER.valueToTree(value);
  }
}
