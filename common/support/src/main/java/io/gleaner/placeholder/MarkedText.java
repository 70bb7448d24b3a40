package io.gleaner.placeholder;

import io.gleaner.shell.ShellScript;
import io.gleaner.shell.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A text in which each placeholder has been replaced with a {@linkplain ShellScript#MARKER marker},
 * together with the placeholders' values.
 *
 * @param values one entry for each marker, in order
 */
record MarkedText(String text, List<Values> values) {
  /** Returns a text without placeholders. */
  static MarkedText of(String text) {
    return new MarkedText(text, List.of());
  }

  /** Returns a text that consists of a single placeholder with the given values. */
  static MarkedText of(Values values) {
    return new MarkedText(String.valueOf(ShellScript.MARKER), List.of(values));
  }

  /** Joins the texts with spaces, and concatenates their values. */
  static MarkedText join(List<MarkedText> texts) {
    List<Values> values = new ArrayList<>();
    texts.forEach(each -> values.addAll(each.values));
    return new MarkedText(
        texts.stream().map(MarkedText::text).collect(Collectors.joining(" ")), values);
  }

  MarkedText withText(String other) {
    return new MarkedText(other, values);
  }

  boolean isPlaceholder() {
    return text.length() == 1 && values.size() == 1;
  }

  /**
   * Returns the arguments that this word expands to. A placeholder that is a whole word yields one
   * argument per value. Inside a longer word, the values are joined with spaces, unless the word is
   * to be repeated for each value.
   */
  List<String> arguments() {
    if (isPlaceholder()) {
      return values.get(0).texts();
    }
    int count = 1;
    for (Values each : values) {
      count = Math.max(count, each.repeatsWord() ? each.texts().size() : 1);
    }
    if (count == 1) {
      return List.of(joined());
    }
    return IntStream.range(0, count)
        .mapToObj(i -> fill(each -> each.repeatsWord() ? each.texts().get(i) : each.joined()))
        .toList();
  }

  /** Returns the text with each placeholder replaced by its values, joined with spaces. */
  String joined() {
    return fill(Values::joined);
  }

  /** Returns the text with each placeholder replaced by what a function makes of its values. */
  String fill(Function<Values, String> value) {
    StringBuilder filled = new StringBuilder();
    int from = 0;
    for (Values each : values) {
      int marker = text.indexOf(ShellScript.MARKER, from);
      filled.append(text, from, marker).append(value.apply(each));
      from = marker + 1;
    }
    return filled.append(text, from, text.length()).toString();
  }
}
