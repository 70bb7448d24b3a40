package io.gleaner.command;

import io.gleaner.settings.HandlerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Replaces each placeholder with a private character. It then stays in one piece while text is
 * parsed, and differs from the braces in a script.
 */
final class Placeholders {
  private static final char FIRST = '\uE010';
  private static final int MAX_COUNT = 4_000;
  private static final Pattern OF_ITEM =
      Pattern.compile("(?<!\\$)\\{(?:(?:-?1)?[./]{0,2}|#|%|output)}");

  /** Which names are columns depends on the item, so this matches whatever may be one. */
  private static final Pattern OF_COLUMN = Pattern.compile("(?<!\\$)\\{(?! )[^{}$'\"`;|&<>,\\n]*}");

  private final List<String> texts = new ArrayList<>();
  private final Pattern pattern;
  private final String item;

  Placeholders(HandlerSettings handler) {
    this.pattern = handler.columns() ? OF_COLUMN : OF_ITEM;
    this.item = Names.encode(handler.style().item());
  }

  /** Returns a text with a private character in the place of each placeholder. */
  String hide(String text) {
    String plain = item.isEmpty() ? text : text.replace(item, "{}");
    return plain.indexOf('{') < 0
        ? plain
        : pattern.matcher(plain).replaceAll(found -> String.valueOf(characterOf(found.group())));
  }

  private char characterOf(String placeholder) {
    if (!texts.contains(placeholder) && texts.size() < MAX_COUNT) {
      texts.add(placeholder);
    }
    int index = texts.indexOf(placeholder);
    return index < 0 ? Names.UNKNOWN : (char) (FIRST + index);
  }

  /** Reverses {@link #hide}. An unknown part becomes the letter x. */
  String show(String text) {
    StringBuilder shown = new StringBuilder();
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      shown.append(c >= FIRST ? texts.get(c - FIRST) : c == Names.UNKNOWN ? "x" : c);
    }
    return shown.toString();
  }

  static boolean areIn(String text) {
    return text.chars().anyMatch(c -> c >= FIRST);
  }
}
