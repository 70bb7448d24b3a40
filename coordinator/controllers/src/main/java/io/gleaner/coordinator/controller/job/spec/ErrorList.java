package io.gleaner.coordinator.controller.job.spec;

import static io.gleaner.coordinator.controller.job.spec.ValidationError.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the validation errors of one manifest, with the same order and wording as the Kubernetes
 * API server. This corresponds to Kubernetes' {@code field.ErrorList}.
 */
public final class ErrorList {
  private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  private static final String SUBDOMAIN = LABEL + "(\\." + LABEL + ")*";
  private static final String QUALIFIED = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
  private static final String LABEL_VALUE = "(" + QUALIFIED + ")?";
  private static final String HTTP_PATH = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
  private static final int MAX_LABEL_LENGTH = 63;
  private static final int MAX_SUBDOMAIN_LENGTH = 253;
  private static final String INVALID_SUBDOMAIN =
      ("a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or"
              + " '.', and must start and end with an alphanumeric character (e.g. 'example.com',"
              + " regex used for validation is '%s')")
          .formatted(SUBDOMAIN);

  private final List<ValidationError> errors = new ArrayList<>();

  /** Returns the errors collected so far. */
  public List<ValidationError> errors() {
    return List.copyOf(errors);
  }

  void add(String field, String message) {
    errors.add(new ValidationError(field, message));
  }

  /** Adds an "Invalid value" error. A string value is shown in quotation marks. */
  public void invalid(String field, Object value, String detail) {
    Object shown = value instanceof String text ? quoted(text) : value;
    add(field, "Invalid value: " + shown + ": " + detail);
  }

  /** Adds an "Invalid value" error unless {@code holds} is true. */
  public void must(boolean holds, String field, Object value, String detail) {
    if (!holds) {
      invalid(field, value, detail);
    }
  }

  /**
   * Adds an error if the number is negative. Null means that the field is not set, which is valid.
   */
  public void notNegative(String field, @Nullable JsonNode number) {
    if (number != null) {
      must(number.longValue() >= 0, field, number, "must be greater than or equal to 0");
    }
  }

  /** Adds a "Required value" error for a missing field. */
  public void required(String field, String detail) {
    add(field, "Required value" + (detail.isEmpty() ? "" : ": " + detail));
  }

  /** Adds a "Required value" error unless {@code holds} is true. */
  void require(boolean holds, String field, String detail) {
    if (!holds) {
      required(field, detail);
    }
  }

  /** Adds an "Unsupported value" error unless the value is one of {@code supported}. */
  public void oneOf(String field, String value, List<String> supported) {
    if (supported.contains(value)) {
      return;
    }
    String known = String.join(", ", supported.stream().map(ValidationError::quoted).toList());
    add(field, "Unsupported value: %s: supported values: %s".formatted(quoted(value), known));
  }

  void notLonger(String field, String text, int max) {
    if (text.length() > max) {
      add(field, "Too long: may not be more than %s bytes".formatted(max));
    }
  }

  void atMost(String field, int count, int max) {
    if (count > max) {
      add(field, "Too many: %s: must have at most %s items".formatted(count, max));
    }
  }

  /** Checks that an object's {@code metadata.name} is a DNS subdomain as defined by RFC 1123. */
  public void name(String name) {
    String field = "metadata.name";
    if (name.isEmpty()) {
      required(field, "name or generateName is required");
      return;
    }
    must(name.length() <= MAX_SUBDOMAIN_LENGTH, field, name, tooLongMessage(MAX_SUBDOMAIN_LENGTH));
    must(name.matches(SUBDOMAIN), field, name, INVALID_SUBDOMAIN);
  }

  private static String tooLongMessage(int bytes) {
    return "must be no more than " + bytes + " bytes";
  }

  /**
   * Checks that a value is a valid label value. A Job's name must be one, because every pod carries
   * it as a label.
   */
  void label(String field, String value) {
    must(value.length() <= MAX_LABEL_LENGTH, field, value, tooLongMessage(MAX_LABEL_LENGTH));
    String detail =
        ("a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or"
                + " '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or"
                + " 'my_value',  or '12345', regex used for validation is '%s')")
            .formatted(LABEL_VALUE);
    must(value.matches(LABEL_VALUE), field, value, detail);
  }

  /** Returns whether the name is a DNS label as defined by RFC 1123. */
  public static boolean isLabel(String name) {
    return name.length() <= MAX_LABEL_LENGTH && name.matches(LABEL);
  }

  void managedBy(String field, String managedBy) {
    int slash = managedBy.indexOf('/');
    String path = managedBy.substring(slash + 1);
    if (managedBy.isEmpty()) {
      required(field, "");
    } else if (slash <= 0 || path.isEmpty()) {
      invalid(field, managedBy, "must be a domain-prefixed path (such as \"acme.io/foo\")");
    } else if (!managedBy.substring(0, slash).matches(SUBDOMAIN)) {
      invalid(field, managedBy.substring(0, slash), INVALID_SUBDOMAIN);
    }
    if (slash > 0 && !path.isEmpty() && !path.matches(HTTP_PATH)) {
      invalid(field, path, "Invalid path (regex used for validation is '" + HTTP_PATH + "')");
    }
    notLonger(field, managedBy, MAX_LABEL_LENGTH);
  }

  /**
   * Checks that a condition type is a qualified name, such as {@code acme.io/Broken} or {@code
   * Broken}.
   */
  void conditionType(String field, String type) {
    int slash = type.indexOf('/');
    String prefix = type.substring(0, Math.max(0, slash));
    String name = type.substring(slash + 1);
    if (slash == 0) {
      invalid(field, type, "prefix part must be non-empty");
    } else if (slash > 0 && (slash > MAX_SUBDOMAIN_LENGTH || !prefix.matches(SUBDOMAIN))) {
      invalid(field, type, "prefix part " + INVALID_SUBDOMAIN);
    }
    must(!name.isEmpty(), field, type, "name part must be non-empty");
    must(
        name.length() <= MAX_LABEL_LENGTH,
        field,
        type,
        "name part " + tooLongMessage(MAX_LABEL_LENGTH));
    String detail =
        ("name part must consist of alphanumeric characters, '-', '_' or '.', and must start and"
                + " end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc',"
                + " regex used for validation is '%s')")
            .formatted(QUALIFIED);
    must(name.matches(QUALIFIED), field, type, detail);
  }
}
