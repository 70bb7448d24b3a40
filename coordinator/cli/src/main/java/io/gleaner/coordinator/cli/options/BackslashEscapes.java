package io.gleaner.coordinator.cli.options;

import io.gleaner.item.Bytes;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the escapes with which a delimiter is typed, such as \t, \0, \012 and \x1f. */
final class BackslashEscapes {
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\([0-3][0-7]{2}|[0-7]{1,2}|x\\p{XDigit}{1,2}|[abfnrtv\\\\])");

  private BackslashEscapes() {}

  /** Returns the bytes that a text stands for. Any other backslash stays as it is. */
  static Bytes decode(String text) {
    return Bytes.latin1(
        ESCAPE
            .matcher(Bytes.utf8(text).latin1())
            .replaceAll(it -> Matcher.quoteReplacement(Character.toString(code(it.group(1))))));
  }

  private static int code(String escape) {
    char first = escape.charAt(0);
    if (first == 'x') {
      return Integer.parseInt(escape.substring(1), 16);
    }
    return Character.isDigit(first)
        ? Integer.parseInt(escape, 8)
        : "\007\b\f\n\r\t\013\\".charAt("abfnrtv\\".indexOf(first));
  }
}
