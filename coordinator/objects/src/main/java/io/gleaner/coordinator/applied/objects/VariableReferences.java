package io.gleaner.coordinator.applied.objects;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands {@code $(NAME)} in a container's command, arguments and variables, as the kubelet does.
 */
public final class VariableReferences {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]*)\\)");

  private VariableReferences() {}

  /**
   * Replaces each reference to a known variable with its value, and {@code $$} with {@code $}.
   * Other references stay as they are, and values are not expanded again.
   */
  public static String expand(String text, Map<String, String> variables) {
    return REFERENCE
        .matcher(text)
        .replaceAll(found -> {
          String name = found.group(1);
          String value = name == null ? "$" : variables.get(name);
          return Matcher.quoteReplacement(value == null ? found.group() : value);
        });
  }

  /** Returns the names that the text refers to. */
  public static List<String> names(String text) {
    return REFERENCE
        .matcher(text)
        .results()
        .map(it -> it.group(1))
        .filter(Objects::nonNull)
        .toList();
  }
}
