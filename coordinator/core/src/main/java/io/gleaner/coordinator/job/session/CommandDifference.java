package io.gleaner.coordinator.job.session;

import io.gleaner.item.OneLine;
import io.gleaner.item.TerminalText;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shows how two commands differ, without the secrets that they may contain. */
final class CommandDifference {
  private static final int CONTEXT_WORDS = 2;
  private static final int MAX_LENGTH = 200;
  private static final Pattern SECRET =
      Pattern.compile(
          "((?:(?<!\\S)(?:-[a-zA-Z]*H|--header)[ =]?['\"]?[\\w-]+|\\b(?i:authorization|cookie|[\\w-]+-(?:token|key|secret|auth))):) ?[^'\"\\n]+"
              + "|(://[^\\s/:@]*:(?=[^\\s/]*@)|(?<!\\S)(?:-u|--user)[ =]['\"]?[^\\s:]*:)[^\\s@'\"]*");

  private CommandDifference() {}

  /** Returns a clause that shows the words that differ, with a few on either side. */
  static String describe(List<String> before, List<String> now) {
    List<String> was = words(before);
    List<String> is = words(now);
    if (was.equals(is)) {
      return "its command differs in a header's value, a password, or its spacing or quotes";
    }
    int shorter = Math.min(was.size(), is.size());
    int start = 0;
    while (start < shorter && was.get(start).equals(is.get(start))) {
      start++;
    }
    int end = 0;
    while (start + end < shorter
        && was.get(was.size() - 1 - end).equals(is.get(is.size() - 1 - end))) {
      end++;
    }
    return "its command was `%s` and is now `%s`"
        .formatted(excerpt(was, start, end), excerpt(is, start, end));
  }

  private static List<String> words(List<String> command) {
    // The arguments are joined by newlines, so that masking a header's value stops at its
    // argument's end.
    String masked =
        SECRET
            .matcher(
                String.join("\n", command)
                    .replaceAll("(?<!\\S)(-[a-zA-Z]*H|--header|-u|--user)\\n", "$1 "))
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    found.group(1) != null ? found.group(1) + " ***" : found.group(2) + "***"));
    return List.of(masked.split("\\s+", -1));
  }

  private static String excerpt(List<String> words, int sameAtStart, int sameAtEnd) {
    int from = Math.max(0, sameAtStart - CONTEXT_WORDS);
    int to = Math.min(words.size(), words.size() - sameAtEnd + CONTEXT_WORDS);
    return (from > 0 ? "… " : "")
        + OneLine.of(TerminalText.clean(String.join(" ", words.subList(from, to))), MAX_LENGTH)
        + (to < words.size() ? " …" : "");
  }
}
