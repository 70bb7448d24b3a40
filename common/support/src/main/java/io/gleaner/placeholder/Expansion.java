package io.gleaner.placeholder;

import static io.gleaner.placeholder.ColumnIndex.NONE;

import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Spelling;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.OneLine;
import io.gleaner.placeholder.CommandStyle.ItemUse;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.shell.ShellScript;
import io.gleaner.shell.Values;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the placeholders in a command's words and computes their values for one item.
 *
 * <p>If the item has columns, {@code {2}}, {@code {-1}} and {@code {name}} each select one column,
 * {@code {2/.}} selects a part of the path in a column, and {@code {}} and {@code {/}} apply to all
 * columns. A name in braces after a dollar sign is left for the shell.
 *
 * <p>In a command that otherwise uses columns only by name, a number in braces after a class of
 * characters, as in {@code [0-9]{2}}, is the count of a regular expression.
 */
final class Expansion {
  static final Pattern BRACES = Pattern.compile("\\{([^{}]*)}");
  static final Pattern MODIFIED = Pattern.compile("(?s)(.+?)(\\.|/|//|/\\.|)");
  private static final Pattern NUMBER = Pattern.compile("-?[1-9][0-9]{0,8}");

  /** Matches a number in braces after {@code ]}, or after a class such as {@code \d}. */
  static final Pattern COUNT =
      Pattern.compile("(?<=]|\\\\[dDhHsSvVwW]|\\\\[pP]\\w|\\\\[pP]\\{[\\w=]{1,40}})\\{[0-9]{1,9}}");

  /** Matches a number in braces that is as likely to be a count as a column. */
  private static final Pattern COUNT_OR_COLUMN = Pattern.compile("(?<=[).])\\{[0-9]{1,9}}");

  private static final Pattern LAST = Pattern.compile("-1(|\\.|/|//|/\\.)");

  /**
   * Matches text in braces that looks like a column name. Other text in braces belongs to the
   * program, as in <code>awk '{print $1}'</code>.
   */
  private static final Pattern NAME = Pattern.compile("(?!print\\z)[\\w./\\x80-\\xff-]+");

  private static final Pattern NAME_WITH_SPACES =
      Pattern.compile("(?!print)[\\w\\x80-\\xff][\\w ./\\x80-\\xff-]*(?<! )");
  private static final Set<String> AWK_STATEMENTS =
      Set.of("print", "next", "nextfile", "exit", "getline", "break", "continue");
  private static final Set<String> BUILT_IN = Set.of("", "#", "%", ".", "/", "//", "/.");
  private static final int MAX_COLUMN_LIST_LENGTH = 500;

  /** The position reported for a column name that other items have but this item lacks. */
  private static final int MISSING = -2;

  private final CommandWords command;
  private final ReplacementValues values;
  private final Columns item;
  private final boolean first;
  private final Set<String> unknown = new LinkedHashSet<>();
  private final Set<String> ambiguous = new LinkedHashSet<>();
  private @Nullable ColumnIndex index;
  private @Nullable ColumnIndex keys;
  private boolean lenient;
  private boolean usedItem;
  private boolean namedColumn;
  private boolean countInPlaceOfColumn;
  private @Nullable Boolean usesOnlyNames;
  private IntConsumer columnListener = position -> {};

  /**
   * Prepares the expansion of one item. {@code first} is true when the command is checked against
   * the first item. A column number that is too high is then an error, because later items have no
   * more columns.
   */
  Expansion(CommandWords command, ReplacementValues values, boolean first) {
    this.command = command;
    this.values = values;
    this.item =
        command.columns()
            ? Columns.of(values.item())
            : new Columns(List.of(), List.of(values.item()));
    this.first = first;
  }

  /** Returns an expansion that only serves to examine a command, and tolerates missing columns. */
  static Expansion lenient(CommandWords command, Bytes item) {
    Expansion expansion = new Expansion(command, new ReplacementValues(item, 0, 1, item), false);
    expansion.lenient = true;
    return expansion;
  }

  /**
   * Returns the command's words with their placeholders marked. Throws a configuration error if an
   * entire word names an unknown column.
   */
  List<MarkedText> words() {
    List<MarkedText> marked = new ArrayList<>();
    for (String word : command.words()) {
      MarkedText text = markWord(word);
      if (text.values().isEmpty() && command.columns() && isBracedName(word)) {
        throw item.names().isEmpty() && item.values().equals(List.of(values.item()))
            ? GleanerException.configuration(
                "There is no column %s. The item is not a JSON object."
                    .formatted(Bytes.latin1(word).text()))
            : noColumn(word, " To pass this text unchanged, put a space inside its braces.");
      }
      marked.add(text);
    }
    return marked;
  }

  /**
   * Returns whether any text passed to {@link #mark} so far contained a placeholder for the item.
   */
  boolean usedItem() {
    return usedItem;
  }

  /** Returns whether any text passed to {@link #mark} so far selected one of the item's columns. */
  boolean namedColumn() {
    return namedColumn;
  }

  /** Returns whether a count was left unchanged although the item has a column of that number. */
  boolean hasCountInPlaceOfColumn() {
    return countInPlaceOfColumn;
  }

  /**
   * Returns the texts in braces that look like column names but match no column, and were therefore
   * left unchanged. Each character is one byte.
   */
  Set<String> unknownColumns() {
    return unknown;
  }

  /** Returns a notice for each number that was taken for a column, but may be a count. */
  List<String> ambiguityNotices() {
    return ambiguous.stream()
        .map(number ->
            "{%1$s} is replaced with the column %2$s. If it is a count in a regular expression, write {%1$s,%1$s}. If it is that column, write {%2$s}."
                .formatted(number, item.names().get(position(number, false))))
        .toList();
  }

  /** Returns the column, of this item or another, whose name a text in braces nearly matches. */
  Optional<String> nearMiss(String typed) {
    Matcher part = MODIFIED.matcher(Bytes.latin1(typed.substring(1, typed.length() - 1)).text());
    String name = part.matches() ? part.group(1) : "";
    // A single letter would be a near miss of every other letter.
    return name.length() < 2 || NUMBER.matcher(name).matches()
        ? Optional.empty()
        : Spelling.findNearest(
            name,
            Stream.concat(item.names().stream(), command.keys().stream())
                .filter(column -> column.length() > 1)
                .toList());
  }

  /** Returns the item's column names or numbers, formatted for an error message. */
  String columnList() {
    return item.names().isEmpty()
        ? "{1} to {" + item.values().size() + "}"
        : OneLine.of(String.join(", ", item.names()), MAX_COLUMN_LIST_LENGTH);
  }

  /**
   * Reports the position of each column that a placeholder reads from now on, or -1 if it is
   * missing.
   */
  void reportColumnsTo(IntConsumer listener) {
    columnListener = listener;
  }

  /** Returns the values of the placeholder for the whole item. */
  Values wholeItem() {
    return allColumns("");
  }

  /** Marks one of the command's words like {@link #mark}, but leaves its counts unchanged. */
  MarkedText markWord(String word) {
    return mark(word, /* mayHaveCounts= */ !item.names().isEmpty());
  }

  /** Replaces the placeholders in a text with markers, and collects their values. */
  MarkedText mark(String text) {
    return mark(text, /* mayHaveCounts= */ false);
  }

  private MarkedText mark(String text, boolean mayHaveCounts) {
    String replace = command.replace();
    if (replace == null && text.indexOf('{') < 0) {
      return MarkedText.of(text);
    }
    StringBuilder marked = new StringBuilder();
    List<Values> found = new ArrayList<>();
    String[] pieces =
        replace == null ? new String[] {text} : text.split(Pattern.quote(replace), -1);
    for (int i = 0; i < pieces.length; i++) {
      if (i > 0) {
        usedItem = true;
        found.add(wholeItem());
        marked.append(ShellScript.MARKER);
      }
      markBraces(pieces[i], mayHaveCounts, marked, found);
    }
    return new MarkedText(marked.toString(), found);
  }

  private void markBraces(
      String text, boolean mayHaveCounts, StringBuilder marked, List<Values> found) {
    int from = 0;
    for (Matcher braces = BRACES.matcher(text); braces.find(); ) {
      if (mayHaveCounts && isCount(text, braces)) {
        continue;
      }
      char before = before(text, braces);
      Values replacement = replacement(braces.group(1), before);
      if (replacement != null) {
        found.add(replacement);
        marked.append(text, from, braces.start()).append(ShellScript.MARKER);
        from = braces.end();
      }
    }
    marked.append(text, from, text.length());
  }

  private static char before(String text, MatchResult braces) {
    return braces.start() > 0 ? text.charAt(braces.start() - 1) : ' ';
  }

  /** Returns whether these braces are a count, and notes those that only might be one. */
  private boolean isCount(String text, MatchResult braces) {
    String number = braces.group(1);
    if (!mayBeCount(text, braces) || !usesOnlyNames()) {
      return false;
    }
    boolean isColumn = position(number, false) != NONE;
    if (isColumn && !matchesAt(COUNT, text, braces)) {
      ambiguous.add(number);
      return false;
    }
    countInPlaceOfColumn |= isColumn;
    return true;
  }

  private boolean mayBeCount(String text, MatchResult braces) {
    return Character.isDigit(text.charAt(braces.start() + 1))
        && (matchesAt(COUNT, text, braces) || matchesAt(COUNT_OR_COLUMN, text, braces))
        && !isName(braces.group(1));
  }

  private static boolean matchesAt(Pattern pattern, String text, MatchResult braces) {
    return pattern
        .matcher(text)
        .region(braces.start(), braces.end())
        .useTransparentBounds(true)
        .matches();
  }

  /**
   * Returns whether the command selects a column by name, and none by a number that cannot be a
   * count.
   */
  private boolean usesOnlyNames() {
    if (usesOnlyNames == null) {
      List<String> used = new ArrayList<>();
      for (String word : command.words()) {
        for (Matcher braces = BRACES.matcher(word); braces.find(); ) {
          char before = before(word, braces);
          if (before != '$' && !isBuiltIn(braces.group(1)) && !mayBeCount(word, braces)) {
            Selection selection = select(braces.group(1), before);
            if (selection.position() != NONE) {
              used.add(selection.column());
            }
          }
        }
      }
      usesOnlyNames = !used.isEmpty() && used.stream().allMatch(this::isName);
    }
    return usesOnlyNames;
  }

  /** A column may have a number as its name, such as a year. */
  private boolean isName(String column) {
    return !column.matches("-?[0-9]+")
        || item.names().contains(column)
        || command.keys().contains(column);
  }

  private boolean isBuiltIn(String between) {
    return BUILT_IN.contains(between)
        || (between.equals("output") && values.output() != null)
        || ("{" + between + "}").equals(command.replace());
  }

  private static boolean isBracedName(String word) {
    return word.startsWith("{")
        && word.endsWith("}")
        && NAME.matcher(word.substring(1, word.length() - 1)).matches();
  }

  /** Returns the values for the text between two braces, or null if it is not a placeholder. */
  private @Nullable Values replacement(String between, char before) {
    boolean shellVariable = before == '$' && command.style().shell();
    if (between.equals("output") && values.output() != null && !shellVariable) {
      return Values.of(values.output().latin1());
    }
    Values replacement =
        switch (between) {
          case "#" -> shellVariable ? null : Values.of(Long.toString(values.index() + 1));
          case "%" -> Values.of(Integer.toString(values.slot()));
          case "" -> command.replace() == null ? wholeItem() : null;
          case ".", "/", "//", "/." -> allColumns(between);
          default -> before == '$' ? null : column(between, before);
        };
    usedItem |= replacement != null;
    return replacement;
  }

  private Values allColumns(String modifier) {
    ItemUse use = command.style().itemUse();
    List<String> texts = new ArrayList<>();
    for (Bytes value : use == ItemUse.OMITTED ? List.<Bytes>of() : item.values()) {
      columnListener.accept(texts.size());
      texts.add(PathParts.part(modifier, value.latin1()));
    }
    return new Values(texts, modifier.isEmpty(), use == ItemUse.PER_COLUMN);
  }

  /**
   * Returns the value of a column placeholder. The result has no texts if the row is too short, and
   * is null if the braces do not refer to a column.
   */
  private @Nullable Values column(String between, char before) {
    if (!command.columns()) {
      Matcher last = LAST.matcher(between);
      // Leave @{-1} alone, because git uses it for the previous branch.
      return before != '@' && last.matches() ? allColumns(last.group(1)) : null;
    }
    Selection selection = select(between, before);
    int at = selection.position();
    String modifier = selection.modifier();
    boolean exists = at >= 0 && at < item.values().size();
    namedColumn |= exists;
    columnListener.accept(exists ? at : NONE);
    String typed = "{" + between + "}";
    if (at == NONE) {
      if (NAME.matcher(between).matches() || NAME_WITH_SPACES.matcher(between).matches()) {
        unknown.add(typed);
      }
      return null;
    }
    if (at == MISSING && !first && !lenient) {
      throw GleanerException.configuration(
          "the item has no key for %s, which other items have. It has %s."
              .formatted(
                  Bytes.latin1(typed).text(), item.names().isEmpty() ? "no keys" : columnList()));
    }
    if (at >= item.values().size() && first) {
      throw noColumn(typed, "");
    }
    List<String> texts =
        exists ? List.of(PathParts.part(modifier, item.values().get(at).latin1())) : List.of();
    return new Values(texts, modifier.isEmpty(), false);
  }

  /** The text between two braces, split into a column and a modifier such as {@code /.}. */
  private record Selection(String column, String modifier, int position) {}

  private Selection select(String between, char before) {
    // curl and rpm use %{name}, and awk uses {next}. Treat these as columns only if the name
    // matches exactly, including its case.
    boolean anyCase = before != '%' && !(command.runsAwk() && AWK_STATEMENTS.contains(between));
    int at = position(between, anyCase);
    Matcher part = MODIFIED.matcher(between);
    return at == NONE && part.matches()
        ? new Selection(part.group(1), part.group(2), position(part.group(1), anyCase))
        : new Selection(between, "", at);
  }

  /**
   * Returns the zero-based position of a column given by name or number, or {@link
   * ColumnIndex#NONE} or {@link #MISSING}. For unnamed columns, a number that is out of range
   * yields the position after the last column.
   */
  private int position(String column, boolean anyCase) {
    if (index == null || keys == null) {
      index = new ColumnIndex(item.names());
      keys = new ColumnIndex(List.copyOf(command.keys()));
    }
    String name = Bytes.latin1(column).text();
    if (index.exactly(name) != NONE) {
      return index.exactly(name);
    }
    if (keys.exactly(name) != NONE) {
      return MISSING;
    }
    if (NUMBER.matcher(column).matches()) {
      int size = item.values().size();
      int number = Integer.parseInt(column);
      int at = number > 0 ? number - 1 : size + number;
      return at >= 0 && at < size ? at : item.names().isEmpty() ? size : NONE;
    }
    if (!anyCase) {
      return NONE;
    }
    int at = index.ignoringCase(name);
    return at == NONE && keys.ignoringCase(name) != NONE ? MISSING : at;
  }

  GleanerException noColumn(String word, String hint) {
    return GleanerException.configuration(
        "There is no column %s. The items have %s.%s"
            .formatted(Bytes.latin1(word).text(), columnList(), hint));
  }
}
