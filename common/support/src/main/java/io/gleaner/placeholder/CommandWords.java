package io.gleaner.placeholder;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.OneLine;
import io.gleaner.placeholder.CommandStyle.ItemUse;
import io.gleaner.shell.ShellCall;
import io.gleaner.shell.ShellScript;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The words of a command, with GNU parallel's placeholders. Without a placeholder, the item becomes
 * the last argument. Instances are immutable.
 */
public final class CommandWords {
  private static final Pattern COLUMN = Pattern.compile("\\{[1-9][0-9]*(\\.|/|//|/\\.)?}");
  private static final Pattern NUMBERED = Pattern.compile("(?<!\\$)\\{-?[1-9][0-9]*[./]{0,2}}");
  private static final Pattern FIRST = Pattern.compile("(?<!\\$)\\{1(|\\.|/|//|/\\.)}");
  private static final Pattern NO_NAME = Pattern.compile("(-?[0-9]+)?[./]{0,2}|#|%|output");
  private static final Pattern AWK = Pattern.compile("\\b[gmn]?awk\\b");
  private static final ReplacementValues ANY_ITEM = new ReplacementValues(Bytes.utf8("x"), 0, 1);

  private final List<String> words;
  private final boolean itemOnStdin;
  private final boolean columns;
  private final CommandStyle style;
  private final Set<String> keys;
  private final @Nullable String replace;
  private final int scriptIndex;
  private final boolean runsAwk;

  private CommandWords(
      List<String> words,
      boolean itemOnStdin,
      boolean columns,
      CommandStyle style,
      Set<String> keys) {
    this.words = words;
    this.itemOnStdin = itemOnStdin;
    this.columns = columns;
    this.style = style;
    this.keys = keys;
    this.replace = style.replace() == null ? null : Bytes.utf8(style.replace()).latin1();
    this.scriptIndex = ShellCall.scriptIndex(words);
    this.runsAwk = words.stream().anyMatch(word -> AWK.matcher(word).find());
  }

  /** Creates a command that runs without a shell. */
  public static CommandWords of(List<Bytes> words, boolean itemOnStdin, boolean columns) {
    return of(words, itemOnStdin, columns, CommandStyle.PLAIN, Set.of());
  }

  /**
   * Creates a command from its words.
   *
   * @param itemOnStdin whether the item goes to standard input, in which case it is never appended
   * @param columns whether items are read as {@link Columns}, which placeholders can refer to
   * @param keys column names that some items have; an item that lacks one that the command uses
   *     cannot be run
   * @throws GleanerException a configuration error, if a word refers to a column but items have no
   *     columns
   */
  public static CommandWords of(
      List<Bytes> words,
      boolean itemOnStdin,
      boolean columns,
      CommandStyle style,
      Set<String> keys) {
    List<String> texts = words.stream().map(Bytes::latin1).toList();
    for (String word : columns ? List.<String>of() : texts) {
      refuseIf(
          COLUMN.matcher(word).matches(),
          ("The command has %s, but items are taken whole, not split into columns. Use {} for the item, or add"
                  + " --columns if the items have columns.")
              .formatted(word));
    }
    refuseIf(
        texts.contains(":::") || texts.contains("::::"),
        "Only gleaner run and gleaner fill accept items after ::: or ::::. A worker takes"
            + " its items from the Job's queue.");
    return new CommandWords(texts, itemOnStdin, columns, style, Set.copyOf(keys));
  }

  /** Rewrites {@code {1}} as {@code {}}, which is what it means for items without columns. */
  public static Bytes withoutFirstColumn(Bytes word, CommandStyle style) {
    String item = Matcher.quoteReplacement(Bytes.utf8(style.item()).latin1());
    return Bytes.latin1(
        FIRST.matcher(word.latin1()).replaceAll(found -> found.group(1).isEmpty() ? item : "{$1}"));
  }

  /**
   * Returns every name in braces in these texts that could be a column name, without path modifiers
   * such as {@code /.}.
   */
  public static Set<String> namesIn(List<Bytes> texts) {
    Set<String> names = new LinkedHashSet<>();
    for (Bytes bytes : texts) {
      String text = bytes.text();
      for (Matcher braces = Expansion.BRACES.matcher(text); braces.find(); ) {
        Matcher name = Expansion.MODIFIED.matcher(braces.group(1));
        if (!text.startsWith("$", braces.start() - 1)
            && !NO_NAME.matcher(braces.group(1)).matches()
            && name.matches()) {
          names.add(name.group(1));
        }
      }
    }
    return names;
  }

  /** Returns whether any of these texts has braces that could select a column. */
  public static boolean mayNameColumn(List<Bytes> texts) {
    return !namesIn(texts).isEmpty()
        || texts.stream().anyMatch(text -> NUMBERED.matcher(text.latin1()).find());
  }

  /** Returns whether a word selects one of this item's columns, by its name or its number. */
  public boolean namesColumnOf(Bytes item) {
    Expansion expansion = new Expansion(this, new ReplacementValues(item, 0, 1), false);
    words.forEach(expansion::markWord);
    return expansion.namedColumn();
  }

  /** Returns whether, for some items, the words have a count that could be taken for a column. */
  public boolean mayHaveCounts() {
    return columns
        && words.stream().anyMatch(word -> Expansion.COUNT.matcher(word).find())
        && !namesIn(bytes(words)).isEmpty();
  }

  /**
   * Returns whether a word has a count, as in {@code [0-9]{2}}, that releases before 0.5.0 replaced
   * with one of this item's columns.
   */
  public boolean hasCountInPlaceOfColumn(Bytes item) {
    Expansion expansion = Expansion.lenient(this, item);
    words.forEach(expansion::markWord);
    return expansion.hasCountInPlaceOfColumn();
  }

  /**
   * Returns the texts in braces that are probably meant as columns, but match none of this item's.
   *
   * @param isStrict returns false for a Job that 0.7.0 or an earlier release has begun, which is
   *     not refused. It is asked only if the command would otherwise be refused.
   * @throws GleanerException a configuration error, if a column is misspelt outside a program
   */
  public List<String> checkNames(Bytes item, BooleanSupplier isStrict) {
    return new UnknownNames(this, Expansion.lenient(this, item)).check(isStrict);
  }

  /**
   * Returns warnings about braces that may not be read as the user means them. Throws like {@link
   * #checkNames}.
   */
  public List<String> checkBraces(Bytes item, BooleanSupplier isStrict) {
    Expansion expansion = Expansion.lenient(this, item);
    List<String> unknown = new UnknownNames(this, expansion).check(isStrict);
    List<String> warnings = new ArrayList<>(expansion.ambiguityNotices());
    if (!unknown.isEmpty()) {
      warnings.add(
          "no column matches %s, so the command gets that text as it is. The items have %s."
              .formatted(OneLine.of(String.join(", ", unknown), 200), expansion.columnList()));
    }
    return warnings;
  }

  /** Returns the item's column names that are also in {@code names}, ignoring case. */
  public static Set<String> keysAmong(Collection<String> names, Bytes item) {
    Set<String> wanted = names.stream().map(ColumnIndex::fold).collect(Collectors.toSet());
    return Columns.of(item).names().stream()
        .filter(key -> wanted.contains(ColumnIndex.fold(key)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the names that are not in {@code keys}, ignoring case. */
  public static List<String> withoutKey(Collection<String> names, Set<String> keys) {
    Set<String> known = keys.stream().map(ColumnIndex::fold).collect(Collectors.toSet());
    return names.stream().filter(name -> !known.contains(ColumnIndex.fold(name))).toList();
  }

  /** Returns a copy of this command with additional known column names. */
  public CommandWords withKeys(Set<String> more) {
    Set<String> all = new TreeSet<>(keys);
    all.addAll(more);
    return new CommandWords(words, itemOnStdin, columns, style, all);
  }

  /** Returns a copy of this command that runs in a shell. */
  public CommandWords withShell() {
    return new CommandWords(words, itemOnStdin, columns, style.withShell(), keys);
  }

  /** Returns the words as the user gave them, with one character per byte. */
  public List<String> words() {
    return words;
  }

  /** Returns whether placeholders may name an item's columns. */
  public boolean columns() {
    return columns;
  }

  /** Returns the options that determine how the words are interpreted. */
  public CommandStyle style() {
    return style;
  }

  /** Returns the column names that some items are known to have. */
  public Set<String> keys() {
    return keys;
  }

  @Nullable String replace() {
    return replace;
  }

  boolean runsAwk() {
    return runsAwk;
  }

  /** Returns whether each item is itself a command line for the shell. */
  public boolean runsItems() {
    return style.shell() && words.equals(List.of(replace == null ? "{}" : replace));
  }

  /**
   * Returns whether the item would be appended as the last argument if the command had no
   * placeholder.
   */
  boolean mayAppend() {
    return !itemOnStdin && !words.isEmpty() && style.itemUse() != ItemUse.OMITTED;
  }

  /**
   * Returns whether the item is appended as the last argument because the command has no
   * placeholder. Column placeholders are not considered, so the item is not appended after all if a
   * word names a column.
   */
  public boolean addsItem() {
    return mayAppend() && words.stream().noneMatch(this::usesItem);
  }

  /** Returns whether the word at this index is the same for all items. */
  public boolean isConstant(int index) {
    String word = words.get(index);
    return !usesItem(word) && !(columns && word.indexOf('{') >= 0);
  }

  private boolean usesItem(String word) {
    CommandWords whole = new CommandWords(List.of(), itemOnStdin, false, style, Set.of());
    Expansion expansion = new Expansion(whole, ANY_ITEM, false);
    expansion.mark(word);
    return expansion.usedItem();
  }

  /**
   * Checks the command against the Job's first item.
   *
   * @param isStrict see {@link #checkNames}
   * @return warnings about usage that is allowed but probably unintended
   * @throws GleanerException a configuration error, if the command cannot work for any item
   */
  public List<String> check(Bytes first, BooleanSupplier isStrict) {
    ReplacementValues values = new ReplacementValues(first, 0, 1, first);
    Expansion expansion = new Expansion(this, values, true);
    List<MarkedText> marked = expansion.words();
    List<String> warnings = new ArrayList<>(checkBraces(first, isStrict));
    if (style.startsShell()) {
      refuseIf(
          new ShellLine(this, expansion, values).misplacesItem(),
          "The command has no placeholder, and the item cannot be appended: the shell expects no"
              + " argument at its end. Put {} where the item belongs, or add -N0 to pass none.");
    } else if (scriptIndex >= 0 && !marked.get(scriptIndex).isPlaceholder()) {
      MarkedText text = marked.get(scriptIndex);
      ShellScript script = ShellScript.ofShellCall(text.text());
      if (script.runsValue(text.values())) {
        warnings.add(
            "a placeholder is used as a command in the shell's script, so items are run as"
                + " code. If the items are program names, put the placeholder in double quotes.");
      } else if (script.protectsValue(text.values())) {
        warnings.add(
            "each item is quoted in the shell's script, so it stays one word. To have the shell"
                + " split or expand items, use eval.");
      }
    }
    return warnings;
  }

  /**
   * Returns the command line for one item. If the command runs in a shell, the first word is {@code
   * sh}.
   *
   * @throws GleanerException a configuration error, if the item lacks a column or the shell would
   *     evaluate it as code
   */
  public List<Bytes> expand(ReplacementValues values) {
    Expansion expansion = new Expansion(this, values, false);
    return bytes(
        style.startsShell()
            ? new ShellLine(this, expansion, values).toRun()
            : arguments(expansion, false));
  }

  /**
   * Returns the command line for one item in a form for display, or the unexpanded words if the
   * item cannot be run. If the command runs in a shell, the result is the script, which needs no
   * further quoting.
   */
  public List<Bytes> readable(ReplacementValues values) {
    try {
      Expansion expansion = new Expansion(this, values, false);
      return bytes(
          style.startsShell()
              ? List.of(new ShellLine(this, expansion, values).toShow())
              : arguments(expansion, true));
    } catch (GleanerException e) {
      return bytes(style.startsShell() ? List.of(String.join(" ", words)) : words);
    }
  }

  /**
   * Returns the positions of the columns that the command and these further texts read, in the
   * order of their use. A column that the item lacks is -1, or causes a configuration error.
   */
  public List<Integer> columnsUsed(ReplacementValues item, List<Bytes> texts) {
    List<Integer> positions = new ArrayList<>();
    Expansion expansion = new Expansion(this, item, false);
    expansion.reportColumnsTo(positions::add);
    words.forEach(expansion::markWord);
    if (mayAppend() && !expansion.usedItem()) {
      expansion.wholeItem();
    }
    texts.stream().map(Bytes::latin1).forEach(expansion::mark);
    return positions;
  }

  private List<String> arguments(Expansion expansion, boolean toShow) {
    List<MarkedText> marked = expansion.words();
    List<String> arguments = new ArrayList<>();
    for (int i = 0; i < marked.size(); i++) {
      MarkedText word = marked.get(i);
      if (i == scriptIndex && !word.values().isEmpty() && !word.isPlaceholder()) {
        ShellScript script = ShellScript.ofShellCall(word.text());
        arguments.add(toShow ? script.toShow(word.values()) : script.toRun(word.values()));
      } else {
        arguments.addAll(word.arguments());
      }
    }
    if (mayAppend() && !expansion.usedItem()) {
      arguments.addAll(expansion.wholeItem().texts());
    }
    return arguments;
  }

  private static List<Bytes> bytes(List<String> texts) {
    return texts.stream().map(Bytes::latin1).toList();
  }

  /**
   * The values that placeholders expand to for one item.
   *
   * @param index the item's index, starting at 0
   * @param slot the number of the slot that runs the item, starting at 1
   * @param output the path for {@code {output}}, or null if the command has no output file
   */
  public record ReplacementValues(Bytes item, long index, int slot, @Nullable Bytes output) {
    /** Creates the values for a command without an output file. */
    public ReplacementValues(Bytes item, long index, int slot) {
      this(item, index, slot, null);
    }

    /** Returns a copy in which {@code {output}} expands to the given path. */
    public ReplacementValues writing(Bytes file) {
      return new ReplacementValues(item, index, slot, file);
    }
  }
}
