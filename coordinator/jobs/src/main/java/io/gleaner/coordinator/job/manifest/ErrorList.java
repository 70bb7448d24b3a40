package io.gleaner.coordinator.job.manifest;

import static io.gleaner.coordinator.job.manifest.ValidationError.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is refused in one manifest, in the order in which the API server finds it, and in its words.
 * Kubernetes: {@code field.ErrorList}.
 */
public final class ErrorList {
  private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  private static final String SUBDOMAIN = LABEL + "(\\." + LABEL + ")*";
  private static final String QUALIFIED = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
  private static final String LABEL_VALUE = "(" + QUALIFIED + ")?";
  private static final String HTTP_PATH = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
  private static final int LONGEST_LABEL = 63;
  private static final int LONGEST_SUBDOMAIN = 253;
  private static final String NO_SUBDOMAIN =
      ("a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or"
              + " '.', and must start and end with an alphanumeric character (e.g. 'example.com',"
              + " regex used for validation is '%s')")
          .formatted(SUBDOMAIN);

  private final List<ValidationError> errors = new ArrayList<>();

  /** What was found so far. */
  public List<ValidationError> errors() {
    return List.copyOf(errors);
  }

  void add(String field, String message) {
    errors.add(new ValidationError(field, message));
  }

  /** A value that is refused; a text is shown in quotation marks. */
  public void invalid(String field, Object value, String detail) {
    Object shown = value instanceof String text ? quoted(text) : value;
    add(field, "Invalid value: " + shown + ": " + detail);
  }

  /** A value that is refused unless this holds. */
  public void must(boolean holds, String field, Object value, String detail) {
    if (!holds) {
      invalid(field, value, detail);
    }
  }

  /** A number below 0; null is none. */
  public void notNegative(String field, @Nullable JsonNode number) {
    if (number != null) {
      must(number.longValue() >= 0, field, number, "must be greater than or equal to 0");
    }
  }

  /** A value that is missing. */
  public void required(String field, String detail) {
    add(field, "Required value" + (detail.isEmpty() ? "" : ": " + detail));
  }

  /** Something that is missing, unless this holds. */
  void require(boolean holds, String field, String detail) {
    if (!holds) {
      required(field, detail);
    }
  }

  /** A word that is refused unless it is one of these. */
  public void oneOf(String field, String value, List<String> supported) {
    if (supported.contains(value)) {
      return;
    }
    String known = String.join(", ", supported.stream().map(ValidationError::quoted).toList());
    add(field, "Unsupported value: %s: supported values: %s".formatted(quoted(value), known));
  }

  void notLonger(String field, String text, int most) {
    if (text.length() > most) {
      add(field, "Too long: may not be more than %s bytes".formatted(most));
    }
  }

  void atMost(String field, int there, int most) {
    if (there > most) {
      add(field, "Too many: %s: must have at most %s items".formatted(there, most));
    }
  }

  /** Names of objects: DNS subdomains by RFC 1123. */
  public void name(String name) {
    String field = "metadata.name";
    if (name.isEmpty()) {
      required(field, "name or generateName is required");
      return;
    }
    must(name.length() <= LONGEST_SUBDOMAIN, field, name, most(LONGEST_SUBDOMAIN));
    must(name.matches(SUBDOMAIN), field, name, NO_SUBDOMAIN);
  }

  private static String most(int bytes) {
    return "must be no more than " + bytes + " bytes";
  }

  /** Every pod carries the Job's name as a label. */
  void label(String field, String value) {
    must(value.length() <= LONGEST_LABEL, field, value, most(LONGEST_LABEL));
    String detail =
        ("a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or"
                + " '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or"
                + " 'my_value',  or '12345', regex used for validation is '%s')")
            .formatted(LABEL_VALUE);
    must(value.matches(LABEL_VALUE), field, value, detail);
  }

  /** Whether it is a DNS label by RFC 1123. */
  public static boolean isLabel(String name) {
    return name.length() <= LONGEST_LABEL && name.matches(LABEL);
  }

  void managedBy(String field, String managedBy) {
    int slash = managedBy.indexOf('/');
    String path = managedBy.substring(slash + 1);
    if (managedBy.isEmpty()) {
      required(field, "");
    } else if (slash <= 0 || path.isEmpty()) {
      invalid(field, managedBy, "must be a domain-prefixed path (such as \"acme.io/foo\")");
    } else if (!managedBy.substring(0, slash).matches(SUBDOMAIN)) {
      invalid(field, managedBy.substring(0, slash), NO_SUBDOMAIN);
    }
    if (slash > 0 && !path.isEmpty() && !path.matches(HTTP_PATH)) {
      invalid(field, path, "Invalid path (regex used for validation is '" + HTTP_PATH + "')");
    }
    notLonger(field, managedBy, LONGEST_LABEL);
  }

  /** A condition's type is a qualified name: {@code acme.io/Broken}, or without the prefix. */
  void conditionType(String field, String type) {
    int slash = type.indexOf('/');
    String prefix = type.substring(0, Math.max(0, slash));
    String name = type.substring(slash + 1);
    if (slash == 0) {
      invalid(field, type, "prefix part must be non-empty");
    } else if (slash > 0 && (slash > LONGEST_SUBDOMAIN || !prefix.matches(SUBDOMAIN))) {
      invalid(field, type, "prefix part " + NO_SUBDOMAIN);
    }
    must(!name.isEmpty(), field, type, "name part must be non-empty");
    must(name.length() <= LONGEST_LABEL, field, type, "name part " + most(LONGEST_LABEL));
    String detail =
        ("name part must consist of alphanumeric characters, '-', '_' or '.', and must start and"
                + " end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc',"
                + " regex used for validation is '%s')")
            .formatted(QUALIFIED);
    must(name.matches(QUALIFIED), field, type, detail);
  }
}
