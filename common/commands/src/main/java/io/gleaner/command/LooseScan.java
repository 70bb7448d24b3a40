package io.gleaner.command;

import io.gleaner.command.Code.VariableUse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds names in text that is not parsed: a script in another language, a program in an argument,
 * or shell code that the parser cannot read. It knows only comments and quotes.
 */
final class LooseScan {
  private static final String SEPARATORS = " \t\r\n;|&()<>'\"`=,";
  private static final Pattern VARIABLE =
      Pattern.compile(
          "(?:(?:environ(?:\\.get)?|[gG]etenv|ENVIRON|\\benv)[(\\[]\\s*['\"]|ENV\\{['\"]?"
              + "|(?:\\benv|\\$ENV)\\.|\\$\\{?(?=[A-Z_]{2})(?!ENV\\b)|\\b(?=SLURM_|GLEANER_))([A-Za-z_]\\w*)");

  /** In a line that uses the environment, any name in capitals may be that of a variable. */
  private static final Pattern ENVIRONMENT =
      Pattern.compile("\\benviron\\b|[gG]etenv|\\.env\\b|\\bENV\\b");

  private static final Pattern IN_CAPITALS = Pattern.compile("\\b(?!ENV\\b)[A-Z][A-Z0-9_]*\\b");
  private static final Pattern BROKEN_CALL = Pattern.compile("\\(\\s*\\n\\s*");
  private static final Pattern HOME = Pattern.compile("(?<![\\w$])~/|\\bcd ~|\\$\\{?HOME\\b");
  private static final Pattern MATCH_IN_AWK = Pattern.compile("(?<!['\"])~/");
  private static final Pattern MATCH =
      Pattern.compile("(\\$\\w+|[)\\]}])\\s*[!=]?~/[^/\\n]*/(?![\\w.]{3})");
  private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$\\{?[#!]?([A-Za-z_]\\w*)");
  private static final Pattern WRITING =
      Pattern.compile(
          "(?i)write|save|dump|append|handler|(?<![a-z])(to_|log|out|cache|sink)|(?<![=-])>|['\"][wax]b?\\+?['\"]");
  private static final Pattern CERTAIN_WRITING =
      Pattern.compile(
          "open\\b.*['\"]([wa]b?|>>?[^'\"]*)['\"]|\\.to_(csv|json|parquet|excel|pickle)\\(|\\bwrite[._](csv|tsv|table)"
              + "|(write|append)File|savefig|ggsave|saveRDS|FileHandler|basicConfig");
  private static final Pattern READING = Pattern.compile("(?i)read|load");
  private static final Pattern DEFINITION =
      Pattern.compile("\\b(?:def|class|sub|function) +(\\w+)");
  private static final Pattern IMPORT = Pattern.compile("\\s*(import|from|use|require)\\b");
  private static final Pattern LONG_STRING = Pattern.compile("(['\"])[^'\">]{4,}+\\1");

  /** The text without its comments. */
  final String code;

  /** The contents of its quotes. */
  final List<String> strings = new ArrayList<>();

  private final String text;
  private final Language language;

  LooseScan(String text, Language language) {
    this.text = text;
    this.language = language;
    StringBuilder kept = new StringBuilder();
    for (int at = 0; at < text.length(); ) {
      int end = endOfComment(at, kept);
      if (end == at) {
        end = isQuote(at) ? endOfString(at) : at + 1;
        kept.append(text, at, end);
      }
      at = end;
    }
    this.code = kept.toString();
  }

  /** Returns the end of the comment that begins here, or the same position if there is none. */
  private int endOfComment(int at, StringBuilder kept) {
    char before = at == 0 ? '\n' : text.charAt(at - 1);
    if (!Character.isWhitespace(before)) {
      return at;
    } else if (text.startsWith(language.comment, at)) {
      return indexOrEnd("\n", at);
    } else if (text.startsWith("/*", at) && language.comment.length() == 2) {
      return after("*/", at + 2);
    } else if (language == Language.PERL && before == '\n' && isPod(at)) {
      return after("\n=cut", at);
    } else if (language == Language.PYTHON && isTripleQuote(at) && beginsStatement(kept)) {
      return after(text.substring(at, at + 3), at + 3);
    }
    return at;
  }

  private boolean isPod(int at) {
    return text.charAt(at) == '=' && at + 1 < text.length() && isWordPart(text.charAt(at + 1));
  }

  /** A string that is a statement of its own is documentation. */
  private static boolean beginsStatement(StringBuilder kept) {
    boolean isFirstInLine = false;
    for (int at = kept.length() - 1; at >= 0; at--) {
      char c = kept.charAt(at);
      if (!Character.isWhitespace(c)) {
        return isFirstInLine && "([,=+%\\".indexOf(c) < 0;
      }
      isFirstInLine |= c == '\n';
    }
    return true;
  }

  private boolean isQuote(int at) {
    char c = text.charAt(at);
    return c == '"' || c == '\'' || c == '`';
  }

  private boolean isTripleQuote(int at) {
    return text.startsWith("\"\"\"", at) || text.startsWith("'''", at);
  }

  /** A quote that its line does not close may be an apostrophe, or part of a pattern. */
  private int endOfString(int start) {
    if (language == Language.PYTHON && isTripleQuote(start)) {
      return after(text.substring(start, start + 3), start + 3);
    }
    for (int at = start + 1; at < text.length() && text.charAt(at) != '\n'; at++) {
      if (text.charAt(at) == '\\') {
        at++;
      } else if (text.charAt(at) == text.charAt(start)) {
        strings.add(text.substring(start + 1, at));
        return at + 1;
      }
    }
    return start + 1;
  }

  private int indexOrEnd(String wanted, int from) {
    int at = text.indexOf(wanted, from);
    return at < 0 ? text.length() : at;
  }

  private int after(String wanted, int from) {
    return Math.min(text.length(), indexOrEnd(wanted, from) + wanted.length());
  }

  /**
   * Returns the names that the script defines and does not import, such as its own {@code main}.
   */
  Set<String> definedNames() {
    Set<String> names = new HashSet<>();
    DEFINITION.matcher(code).results().forEach(found -> names.add(found.group(1)));
    code.lines()
        .filter(line -> IMPORT.matcher(line).lookingAt())
        .forEach(line -> names.removeAll(words(line)));
    return names;
  }

  /** Returns the names of the files that occur only in lines which certainly write. */
  Set<String> onlyWrittenNames() {
    Set<String> written = new HashSet<>();
    StringBuilder otherLines = new StringBuilder();
    for (String line : code.lines().filter(LooseScan::mayHaveFileName).toList()) {
      if (CERTAIN_WRITING.matcher(line).find() && !READING.matcher(line).find()) {
        parts(line).stream().map(Names::base).forEach(written::add);
      } else {
        otherLines.append(line).append('\n');
      }
    }
    written.removeIf(name -> name.indexOf('.') < 0 || otherLines.indexOf(name) >= 0);
    return written;
  }

  private static boolean mayHaveFileName(String line) {
    return line.indexOf('.') >= 0 && (line.indexOf('"') >= 0 || line.indexOf('\'') >= 0);
  }

  /** Returns the places where a text seems to read a variable of the environment. */
  static List<VariableUse> variables(String text, boolean isShell) {
    List<VariableUse> uses = new ArrayList<>();
    if (!mayHaveVariable(text)) {
      return uses;
    }
    for (String line :
        BROKEN_CALL
            .matcher(text)
            .replaceAll("(")
            .lines()
            .filter(LooseScan::mayHaveVariable)
            .toList()) {
      if (ENVIRONMENT.matcher(line).find()) {
        IN_CAPITALS
            .matcher(line)
            .results()
            .forEach(it -> uses.add(new VariableUse(it.group(), true, line.strip(), "")));
      }
      for (Matcher found = (isShell ? SHELL_VARIABLE : VARIABLE).matcher(line); found.find(); ) {
        boolean hasDefault = !found.group().startsWith("$") || line.startsWith(":-", found.end());
        uses.add(new VariableUse(found.group(1), hasDefault, line.strip(), ""));
      }
    }
    return uses;
  }

  private static boolean mayHaveVariable(String line) {
    return line.indexOf('$') >= 0
        || line.contains("env")
        || line.contains("ENV")
        || line.contains("SLURM_")
        || line.contains("GLEANER_");
  }

  /** Returns whether a text refers to the home folder. In {@code $1 ~/chr/}, the tilde does not. */
  static boolean mentionsHome(String text, Language language) {
    Pattern operator = language == Language.AWK ? MATCH_IN_AWK : MATCH;
    return (text.indexOf('~') >= 0 || text.contains("HOME"))
        && HOME.matcher(operator.matcher(text).replaceAll(" ")).find();
  }

  /** Returns the parts of the lines of a text that seem to write something. */
  static Set<String> writtenNames(String text) {
    Set<String> names = new LinkedHashSet<>();
    text.lines()
        .filter(LooseScan::mayHaveFileName)
        .filter(line -> WRITING.matcher(LONG_STRING.matcher(line).replaceAll("")).find())
        .forEach(line -> names.addAll(parts(line)));
    return names;
  }

  /** Splits a text where a path usually ends. */
  static Set<String> parts(String text) {
    Set<String> parts = new LinkedHashSet<>();
    addRuns(text, c -> SEPARATORS.indexOf(c) < 0, parts);
    return parts;
  }

  /** Returns the identifiers in a text, and its longer names such as {@code my-tool.conf}. */
  static Set<String> words(String text) {
    Set<String> words = new LinkedHashSet<>();
    addRuns(text, LooseScan::isWordPart, words);
    addRuns(text, c -> isWordPart(c) || c == '-', words);
    addRuns(text, c -> isWordPart(c) || c == '-' || c == '.' || c == '+', words);
    return words;
  }

  private static boolean isWordPart(int c) {
    return c == '_' || (c < 0x80 ? Character.isLetterOrDigit(c) : c <= 0xff);
  }

  private static void addRuns(String text, IntPredicate belongs, Collection<String> runs) {
    int start = 0;
    for (int at = 0; at <= text.length(); at++) {
      if (at == text.length() || !belongs.test(text.charAt(at))) {
        if (at > start) {
          runs.add(text.substring(start, at));
        }
        start = at + 1;
      }
    }
  }
}
