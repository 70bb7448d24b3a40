package io.gleaner.coordinator.controller.job.spec;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One problem in a manifest: the path of the field, and the message that Kubernetes 1.36 gives for
 * it.
 */
public record ValidationError(String field, String message) {
  /** Returns the error as {@code field: message}. */
  public String text() {
    return field + ": " + message;
  }

  /**
   * Quotes a string as Kubernetes' messages do: in double quotes, with control characters escaped.
   */
  public static String quoted(String text) {
    return TextNode.valueOf(text).toString();
  }

  /**
   * Combines errors into the message with which the API server rejects an object, such as {@code
   * Job.batch "pi" is invalid: spec.completions: Required value: when completion mode is Indexed}.
   */
  public static String answer(String kind, String name, List<ValidationError> errors) {
    Set<String> texts = new LinkedHashSet<>(errors.stream().map(ValidationError::text).toList());
    String all = String.join(", ", texts);
    return "%s %s is invalid: %s"
        .formatted(kind, quoted(name), texts.size() == 1 ? all : "[" + all + "]");
  }
}
