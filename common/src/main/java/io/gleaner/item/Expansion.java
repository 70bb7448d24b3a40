package io.gleaner.item;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.CommandWords.ReplacementValues;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A command's words for one item, as GNU parallel has them. If it has columns, {@code {2}}, {@code
 * {-1}} or {@code {name}} is one, {@code {2/.}} a part of it, {@code {}} and {@code {/}} are about
 * all. What stands alone becomes an argument for each column; within a word there is a space
 * between them. Unlike there, a name behind a dollar sign is the shell's.
 */
final class Expansion {
  private static final Pattern BRACES = Pattern.compile("\\{([^{}]*)}");
  private static final Pattern PART_OF_ONE = Pattern.compile("(?s)(.+?)(\\.|/|//|/\\.|)");
  private static final Pattern NUMBER = Pattern.compile("-?[1-9][0-9]{0,8}");

  /** What a name looks like. Other braces are a program's, as <code>awk '{print $1}'</code> has. */
  private static final Pattern NAME = Pattern.compile("(?!print\\z)[\\w./\\x80-\\xff-]+");

  private static final int NONE = -1;

  private final ReplacementValues values;
  private final boolean columns;
  private final Columns item;
  private final boolean first;
  private boolean named;

  /** Words for one item; the {@code first} stands for all: later ones have no more columns. */
  Expansion(ReplacementValues values, boolean columns, boolean first) {
    this.values = values;
    this.columns = columns;
    this.item =
        columns ? Columns.of(values.item()) : new Columns(List.of(), List.of(values.item()));
    this.first = first;
  }

  /** The words with what they stand for, and perhaps the item behind if no word names a column. */
  List<String> of(CommandWords command) {
    List<String> expanded = new ArrayList<>();
    for (String word : command.words()) {
      if (word.indexOf('{') < 0) {
        // As most words: each command waits for this.
        expanded.add(word);
        continue;
      }
      Matcher braces = BRACES.matcher(word);
      List<String> alone = braces.matches() ? replacement(braces, word) : null;
      if (alone != null) {
        expanded.addAll(alone);
      } else if (columns && braces.matches() && NAME.matcher(braces.group(1)).matches()) {
        throw noColumn(word, " If it is to stay as it is, put a space inside its braces.");
      } else {
        expanded.add(braces.reset().replaceAll(found -> within(found, word)));
      }
    }
    if (command.addsItem() && !named) {
      expanded.addAll(parts(""));
    }
    return expanded;
  }

  private String within(MatchResult found, String word) {
    List<String> texts = replacement(found, word);
    return Matcher.quoteReplacement(texts == null ? found.group() : String.join(" ", texts));
  }

  /** What a replacement string becomes; null if it is none. */
  private @Nullable List<String> replacement(MatchResult found, String word) {
    String between = found.group(1);
    if (between.equals("output") && values.output() != null) {
      return List.of(values.output().latin1());
    }
    boolean ofShell = found.start() > 0 && word.charAt(found.start() - 1) == '$';
    return switch (between) {
      case "#" -> List.of(Long.toString(values.index() + 1));
      case "%" -> List.of(Integer.toString(values.slot()));
      case "", ".", "/", "//", "/." -> parts(between);
      default -> ofShell || !columns ? null : column(between);
    };
  }

  private List<String> parts(String what) {
    return item.values().stream().map(value -> CommandWords.part(what, value.latin1())).toList();
  }

  /** A column's value or a part of it, nothing where a row is too short; null if none is meant. */
  private @Nullable List<String> column(String between) {
    Matcher part = PART_OF_ONE.matcher(between);
    int at = index(between);
    String what = "";
    if (at == NONE && part.matches()) {
      at = index(part.group(1));
      what = part.group(2);
    }
    if (at == NONE) {
      return null;
    }
    named = true;
    if (at < item.values().size()) {
      return List.of(CommandWords.part(what, item.values().get(at).latin1()));
    }
    if (first) {
      throw noColumn("{" + between + "}", "");
    }
    return List.of();
  }

  /** The place of a column by its name or number; behind the last one for a number too high. */
  private int index(String column) {
    int named = item.names().indexOf(Bytes.latin1(column).text());
    if (named >= 0 || !NUMBER.matcher(column).matches()) {
      return named;
    }
    int size = item.values().size();
    int number = Integer.parseInt(column);
    int at = number > 0 ? number - 1 : size + number;
    return at >= 0 && at < size ? at : item.names().isEmpty() ? size : NONE;
  }

  private GleanerException noColumn(String word, String hint) {
    String there =
        item.names().isEmpty()
            ? "{1} to {" + item.values().size() + "}"
            : String.join(", ", item.names());
    return GleanerException.configuration(
        "There is no column %s. The items have %s.%s"
            .formatted(Bytes.latin1(word).text(), OneLine.of(there, 500), hint));
  }
}
