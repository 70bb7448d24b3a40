package io.gleaner.config;

import io.gleaner.item.SingleQuotes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The words of a text in which quotes and backslashes mean what they mean in a shell. Nothing is
 * expanded, and a line break only separates words.
 *
 * @param operator the first unquoted character that a shell would take for an operator
 */
public record QuotedWords(List<String> words, Optional<Character> operator) {
  private static final String OPERATORS = ";&|<>";
  private static final String SPACES = " \t\r\n";
  private static final String ESCAPED_IN_DOUBLE_QUOTES = "$`\"\\\n";

  /** Splits a text. A quote that is never closed reaches to its end. */
  public static QuotedWords of(String text) {
    List<String> words = new ArrayList<>();
    Optional<Character> operator = Optional.empty();
    StringBuilder word = new StringBuilder();
    boolean inWord = false;
    char quote = 0;
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == '\\' && i + 1 < text.length() && escapes(quote, text.charAt(i + 1))) {
        char escaped = text.charAt(++i);
        if (escaped != '\n') {
          word.append(escaped);
          inWord = true;
        }
      } else if (quote != 0 ? next == quote : next == '\'' || next == '"') {
        quote = quote == 0 ? next : 0;
        inWord = true;
      } else if (quote == 0 && SPACES.indexOf(next) >= 0) {
        if (inWord) {
          words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
      } else {
        if (quote == 0 && operator.isEmpty() && OPERATORS.indexOf(next) >= 0) {
          operator = Optional.of(next);
        }
        word.append(next);
        inWord = true;
      }
    }
    if (inWord) {
      words.add(word.toString());
    }
    return new QuotedWords(List.copyOf(words), operator);
  }

  /** Returns a text from which a shell, or {@link #of}, gets these words. */
  public static String quote(List<String> words) {
    return words.stream().map(SingleQuotes::quote).collect(Collectors.joining(" "));
  }

  private static boolean escapes(char quote, char next) {
    return quote == 0 || (quote == '"' && ESCAPED_IN_DOUBLE_QUOTES.indexOf(next) >= 0);
  }
}
