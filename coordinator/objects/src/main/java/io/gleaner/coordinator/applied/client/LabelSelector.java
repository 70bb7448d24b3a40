package io.gleaner.coordinator.applied.client;

import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A label selector as kubectl's {@code -l} takes it. All of its requirements must hold. */
public final class LabelSelector {
  /** The selector without requirements. */
  public static final LabelSelector EVERYTHING = new LabelSelector(List.of());

  private static final String KEY = "([A-Za-z0-9][-A-Za-z0-9_./]*)";
  private static final Pattern EXISTS = Pattern.compile("(!?)\\s*" + KEY);
  private static final Pattern EQUALITY =
      Pattern.compile(KEY + "\\s*(==?|!=)\\s*([-A-Za-z0-9_.]*)");
  private static final Pattern SET = Pattern.compile(KEY + "\\s+(in|notin)\\s*\\(([^()]*)\\)");
  private static final Pattern COMMA_OUTSIDE_PARENTHESES = Pattern.compile(",(?![^()]*\\))");

  private final List<Predicate<Map<String, String>>> requirements;

  private LabelSelector(List<Predicate<Map<String, String>>> requirements) {
    this.requirements = requirements;
  }

  /**
   * Parses a selector such as {@code app=report,tier in (a,b),!canary}. A blank selector matches
   * everything.
   */
  public static LabelSelector parse(String text) {
    return text.isBlank()
        ? EVERYTHING
        : new LabelSelector(
            Stream.of(COMMA_OUTSIDE_PARENTHESES.split(text, -1))
                .map(part -> requirement(part.strip()))
                .toList());
  }

  public boolean isEmpty() {
    return requirements.isEmpty();
  }

  /** Returns whether an object with these labels is selected. */
  public boolean matches(Map<String, String> labels) {
    return requirements.stream().allMatch(requirement -> requirement.test(labels));
  }

  private static Predicate<Map<String, String>> requirement(String text) {
    Matcher exists = EXISTS.matcher(text);
    if (exists.matches()) {
      String key = exists.group(2);
      boolean wanted = exists.group(1).isEmpty();
      return labels -> labels.containsKey(key) == wanted;
    }
    Matcher comparison = (text.endsWith(")") ? SET : EQUALITY).matcher(text);
    GleanerException.refuseIf(
        !comparison.matches(),
        "Invalid label selector '%s'. Write KEY=VALUE, KEY!=VALUE, KEY in (A,B), KEY notin (A,B), KEY or !KEY."
            .formatted(text));
    String key = comparison.group(1);
    boolean wanted = !Set.of("!=", "notin").contains(comparison.group(2));
    List<String> values = Stream.of(comparison.group(3).split(",", -1)).map(String::strip).toList();
    return labels -> (labels.containsKey(key) && values.contains(labels.get(key))) == wanted;
  }
}
