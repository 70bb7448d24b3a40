package io.gleaner.settings;

import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.placeholder.CommandWords;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides whether a command without {@code --columns} gets the fields of JSON objects as columns.
 * It does if it names one of them, unless it takes the whole item through {@code {}} or {@code
 * --stdin}. Instances are immutable.
 */
public final class JsonFields {
  private static final Pattern FIELD = Pattern.compile("(?U)(?!print\\b)\\w[\\w .:/-]*(?<! )");

  /** A list of objects may begin with a comment, or with a line that is damaged. */
  private static final int MAX_OTHER_ITEMS = 50;

  private final HandlerSettings settings;
  private final List<Bytes> command;
  private final Set<String> names;

  /** Examines a command, and the other texts of its settings that have placeholders. */
  public JsonFields(HandlerSettings settings, List<Bytes> command) {
    this.settings = settings;
    this.command = command;
    // Curl's %{url} is no placeholder.
    List<Bytes> texts =
        settings.textsWithPlaceholders(command).stream()
            .map(text -> Bytes.latin1(text.latin1().replace("%{", "")))
            .toList();
    this.names =
        CommandWords.namesIn(texts).stream()
            .filter(FIELD.asMatchPredicate())
            .collect(Collectors.toSet());
  }

  /** Returns whether an item is a JSON object that has any field. */
  private static boolean isObject(Bytes item) {
    return !Columns.of(item).names().isEmpty();
  }

  /** Returns whether the items decide how the command reads them. */
  public boolean arePossible() {
    return !names.isEmpty()
        && !command.isEmpty()
        && !settings.columns()
        && settings.classpath() == null
        && !settings.isStream()
        && !settings.stdin()
        && command.stream().noneMatch(word -> word.text().contains(settings.style().item()));
  }

  /**
   * Returns whether the command gets columns if no item can be seen in advance. That needs a name
   * that does not belong to another language.
   */
  public boolean areExpected() {
    return arePossible() && !namesOutsidePrograms().isEmpty();
  }

  /** Returns whether an item has a field that the command names. */
  public boolean areIn(Bytes item) {
    return !CommandWords.keysAmong(names, item).isEmpty();
  }

  /** Returns the names in braces, except those in the program of jq, awk, Perl or Python. */
  public Set<String> namesOutsidePrograms() {
    List<String> braces = withColumns().words(command).checkNames(Bytes.utf8("{}"), () -> false);
    return settings.columnNames(braces.stream().map(Bytes::utf8).toList());
  }

  /** Returns the settings with which the command gets columns. */
  public HandlerSettings withColumns() {
    return settings.with(JobSettings.COLUMNS, true);
  }

  /** Returns such settings for messages, each of which fails if it lacks a named field. */
  public HandlerSettings withColumnsOfMessages() {
    Set<String> keys = new TreeSet<>(settings.keys());
    keys.addAll(namesOutsidePrograms());
    return withColumns().withKeys(keys);
  }

  /** Starts a search through a list for a field that the command names. */
  public Search search() {
    return new Search();
  }

  /** Looks at a list's items in order, while nearly all are JSON objects. Not thread-safe. */
  public final class Search {
    private boolean sawItem;
    private boolean found;
    private int otherItems;

    private Search() {}

    /** Looks at the next item, and returns whether further ones are worth looking at. */
    public boolean add(Bytes item) {
      sawItem = true;
      found = areIn(item);
      return !found && (isObject(item) || ++otherItems <= MAX_OTHER_ITEMS);
    }

    /** Returns whether the list has shown any item. */
    public boolean sawItem() {
      return sawItem;
    }

    /** Returns whether an item had a field that the command names. */
    public boolean found() {
      return found;
    }
  }
}
