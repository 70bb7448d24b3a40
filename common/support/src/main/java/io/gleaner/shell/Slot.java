package io.gleaner.shell;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.SingleQuotes;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The position of one placeholder in a script, with its shell context. The parser sets the fields
 * as it discovers that context.
 */
final class Slot implements Part {
  /** The quoting that is in force at a placeholder. */
  enum Quoting {
    NONE("\"", "\""),
    DOUBLE("", ""),
    SINGLE("'\"", "\"'"),
    DOLLAR_SINGLE("'\"", "\"$'"),
    HERE_DOCUMENT("", ""),
    COMMENT("", "");

    private final String before;
    private final String after;

    Quoting(String before, String after) {
      this.before = before;
      this.after = after;
    }

    /**
     * Returns shell text that expands the variable under this quoting, without word splitting or
     * globbing.
     */
    String reference(String variable) {
      return before + "${" + variable + "}" + after;
    }

    /** Returns the value escaped so that the shell reads it literally under this quoting. */
    String literal(String value) {
      return switch (this) {
        case NONE -> SingleQuotes.quote(value);
        case SINGLE -> SingleQuotes.escape(value);
        case DOUBLE -> value.replaceAll("[\\\\\"$`]", "\\\\$0");
        case DOLLAR_SINGLE -> value.replaceAll("[\\\\']", "\\\\$0");
        case HERE_DOCUMENT -> value.replaceAll("[\\\\$`]", "\\\\$0");
        case COMMENT -> value.replace('\n', ' ');
      };
    }
  }

  /**
   * The set of values that can be inserted at a placeholder as they are, without quoting or
   * escaping.
   */
  enum Unquoted {
    PLAIN("[\\w./+-]+"),
    DIGITS("[0-9]+"),
    NOTHING("(?!)");

    private final Pattern pattern;

    Unquoted(String pattern) {
      this.pattern = Pattern.compile(pattern);
    }

    boolean allows(String value) {
      return pattern.matcher(value).matches();
    }
  }

  /**
   * The set of values that are allowed at a placeholder. In some contexts, such as arithmetic, the
   * shell evaluates a value however it is quoted, so other values are rejected.
   */
  enum Accepted {
    ANYTHING("(?s).*", ""),
    NUMBER(
        "[ \\t\\r]*+[-+(]*+[0-9](?:[xX][0-9a-fA-F]++|[-+*/%()<>&|^~.0-9 \\t\\r])*+",
        "in shell arithmetic, where only a number is safe, and it is not a number"),
    SUBSCRIPT(
        "[\\w.,:@%+/ \\x80-\\xff-]+",
        "as an array subscript, which the shell evaluates, and it is not a number or a name"),
    NAME("\\w+", "as a shell name, which may contain only letters, digits and underscores");

    private final Pattern pattern;
    private final String refusal;

    Accepted(String pattern, String refusal) {
      this.pattern = Pattern.compile(pattern);
      this.refusal = refusal;
    }

    void require(String value) {
      if (this != ANYTHING && !pattern.matcher(value).matches()) {
        throw GleanerException.configuration(
            "the item was not run: the command uses it " + refusal);
      }
    }
  }

  /** The zero-based position of this placeholder among those of the script. */
  final int index;

  final Quoting quoting;
  Unquoted unquoted = Unquoted.PLAIN;
  Accepted accepted = Accepted.ANYTHING;

  /**
   * Whether the value must be passed in a variable, because shells differ in how they read quoted
   * text in this context.
   */
  boolean needsVariable;

  /**
   * Whether the parser has rewritten the text around this placeholder, so that its quoting no
   * longer matches the original script.
   */
  boolean rewritten;

  /** Whether multiple values are joined into one word at this placeholder, as in an assignment. */
  boolean joinsValues;

  /** Whether this placeholder is the entire first word of a command. */
  boolean startsCommand;

  /**
   * Whether this placeholder names the program to run: it is the first word of a command, or the
   * last word after a wrapper such as {@code nice}.
   */
  boolean isCommand;

  /**
   * Whether this placeholder's word is directly followed by {@code <} or {@code >}. The shell would
   * read an unquoted number there as a file descriptor.
   */
  boolean beforeRedirection;

  /**
   * The same placeholder as a nested shell sees it, if it is inside a script such as that of {@code
   * sh -c}. It is null otherwise.
   */
  @Nullable Slot inner;

  Slot(int index, Quoting quoting) {
    this.index = index;
    this.quoting = quoting;
  }

  /**
   * Limits the values that can be inserted without quoting. The stricter of the old and the new
   * limit applies.
   */
  void restrict(Unquoted limit) {
    if (limit.compareTo(unquoted) > 0) {
      unquoted = limit;
    }
  }

  /** Limits the values that are allowed at this placeholder, unless a limit is already set. */
  void restrict(Accepted limit) {
    if (accepted == Accepted.ANYTHING) {
      accepted = limit;
    }
  }
}
