package io.gleaner.placeholder;

import static io.gleaner.placeholder.ColumnIndex.NONE;

import io.gleaner.failure.GleanerException;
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
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the placeholders in a command's words and computes their values for one item.
 *
 * <p>If the item has columns, {@code {2}}, {@code {-1}} and {@code {name}} each select one column,
 * {@code {2/.}} selects a part of the path in a column, and {@code {}} and {@code {/}} apply to all
 * columns. A name in braces after a dollar sign is left for the shell.
 */
final class Expansion {
  static final Pattern BRACES = Pattern.compile("\\{([^{}]*)}");
  static final Pattern MODIFIED = Pattern.compile("(?s)(.+?)(\\.|/|//|/\\.|)");
  private static final Pattern NUMBER = Pattern.compile("-?[1-9][0-9]{0,8}");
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
  private static final int MAX_COLUMN_LIST_LENGTH = 500;

  /** The position reported for a column name that other items have but this item lacks. */
  private static final int MISSING = -2;

  private final CommandWords command;
  private final ReplacementValues values;
  private final Columns item;
  private final boolean first;
  private final Set<String> unknown = new LinkedHashSet<>();
  private @Nullable ColumnIndex index;
  private @Nullable ColumnIndex keys;
  private boolean usedItem;
  private boolean namedColumn;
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

  /**
   * Returns the command's words with their placeholders marked. Throws a configuration error if an
   * entire word names an unknown column.
   */
  List<MarkedText> words() {
    List<MarkedText> marked = new ArrayList<>();
    for (String word : command.words()) {
      MarkedText text = mark(word);
      if (text.values().isEmpty() && command.columns() && isBracedName(word)) {
        throw noColumn(word, " To pass this text unchanged, put a space inside its braces.");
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

  /**
   * Returns the texts in braces that look like column names but match no column, and were therefore
   * left unchanged.
   */
  List<String> unknownColumns() {
    return List.copyOf(unknown);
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

  /** Replaces the placeholders in a text with markers, and collects their values. */
  MarkedText mark(String text) {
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
      markBraces(pieces[i], marked, found);
    }
    return new MarkedText(marked.toString(), found);
  }

  private void markBraces(String text, StringBuilder marked, List<Values> found) {
    int from = 0;
    for (Matcher braces = BRACES.matcher(text); braces.find(); ) {
      char before = braces.start() > 0 ? text.charAt(braces.start() - 1) : ' ';
      Values replacement = replacement(braces.group(1), before);
      if (replacement != null) {
        found.add(replacement);
        marked.append(text, from, braces.start()).append(ShellScript.MARKER);
        from = braces.end();
      }
    }
    marked.append(text, from, text.length());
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
    // curl and rpm use %{name}, and awk uses {next}. Treat these as columns only if the name
    // matches exactly, including its case.
    boolean anyCase = before != '%' && !(command.runsAwk() && AWK_STATEMENTS.contains(between));
    int at = position(between, anyCase);
    String modifier = "";
    Matcher part = MODIFIED.matcher(between);
    if (at == NONE && part.matches()) {
      at = position(part.group(1), anyCase);
      modifier = part.group(2);
    }
    boolean exists = at >= 0 && at < item.values().size();
    namedColumn |= exists;
    columnListener.accept(exists ? at : NONE);
    String typed = "{" + between + "}";
    if (at == NONE) {
      if (NAME.matcher(between).matches() || NAME_WITH_SPACES.matcher(between).matches()) {
        unknown.add(Bytes.latin1(typed).text());
      }
      return null;
    }
    if (at == MISSING && !first) {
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

  private GleanerException noColumn(String word, String hint) {
    return GleanerException.configuration(
        "There is no column %s. The items have %s.%s"
            .formatted(Bytes.latin1(word).text(), columnList(), hint));
  }
}
