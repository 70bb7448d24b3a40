package io.gleaner.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Says which member of some JSON does not fit its type, and why. Unlike Jackson's messages, these
 * quote no value, because the JSON may be the parameters of a Job.
 */
final class Misfit {
  private final List<String> path = new ArrayList<>();

  /** Descends into a member, an element or an entry. The key of an entry counts as a value. */
  void enter(@Nullable Object parent, @Nullable String name, int index) {
    if (parent instanceof Map) {
      path.add("[*]");
    } else if (name != null) {
      path.add(path.isEmpty() ? name : "." + name);
    } else {
      path.add("[" + index + "]");
    }
  }

  private String subject() {
    return path.isEmpty() ? "it" : "the member " + String.join("", path);
  }

  String unknown() {
    return subject()
        + " is unknown to this version of the type. If it may be dropped, name it in @JsonIgnoreProperties";
  }

  /** Describes a value that Jackson cannot turn into the wanted type, if it has named one. */
  String mismatch(@Nullable Class<?> wanted, @Nullable String jacksonMessage) {
    if (wanted == null) {
      return subject() + " is not valid";
    }
    return String.valueOf(jacksonMessage).contains("FAIL_ON_NULL_FOR_PRIMITIVES")
        ? "%s is missing or null, which the type %s cannot express. Give it a type that can be null"
            .formatted(subject(), wanted.getSimpleName())
        : "%s is not a valid %s".formatted(subject(), wanted.getSimpleName());
  }

  /** Describes any other error, such as one of the JSON's syntax or of the type's constructor. */
  String rejected(Throwable error) {
    Throwable cause = error.getCause();
    return "%s is not valid (%s)"
        .formatted(subject(), (cause == null ? error : cause).getClass().getSimpleName());
  }

  /** Returns Jackson's message about a type that it cannot use, up to where it quotes a value. */
  static String unusableType(@Nullable String jacksonMessage) {
    return String.valueOf(jacksonMessage).replaceFirst("(?s)(?<= value) \\(.*|\\R.*", "");
  }
}
