package io.gleaner.placeholder;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.OneLine;
import io.gleaner.shell.ShellScript;
import io.gleaner.shell.Values;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds an empty cell that would be the last part of a path, which then names the folder above the
 * one that was meant, as in {@code rm -rf data/{sample}}. Instances are immutable.
 */
public final class EmptyCells {
  private static final String EMPTY = String.valueOf(ShellScript.MARKER);
  private static final String CELLS = "['\"]*%1$s[%1$s'\"]*".formatted(EMPTY);
  private static final String CONTENTS = "/['\"]*\\*?";
  private static final String END = "(?:['\"]*(?:\\z|[\\s;|&)<>])|(?<=['\"]),)";

  /** Matches {@code data/CELL}, {@code data/CELL/*} and {@code CELL/*}, also without the star. */
  private static final Pattern PATH_END =
      Pattern.compile(
          "(?:/%1$s(?:%2$s)?|(?:\\A|[\\s=])%1$s%2$s)%3$s".formatted(CELLS, CONTENTS, END));

  /** The slashes in a substitution of sed or Perl make no path. */
  private static final Pattern SUBSTITUTION =
      Pattern.compile("(?<![\\w.-])[0-9]*(?:s|y|tr)/[^/]*/[^/]*/");

  private final CommandWords command;
  private final List<String> texts;

  /** Prepares to check a command's words, and other texts that have its placeholders. */
  public EmptyCells(CommandWords command, List<Bytes> texts) {
    this.command = command;
    this.texts = texts.stream().map(Bytes::latin1).filter(text -> text.contains("{")).toList();
  }

  /** Throws a configuration error if an empty cell of this item would end a path. */
  public void check(Bytes item) {
    if (command.columns() && !texts.isEmpty()) {
      pathEndedBy(item)
          .ifPresent(text -> {
            throw GleanerException.configuration(
                "an empty cell would be the last part of a path in %s, so that path would name a whole folder. Fill in the cell, or write /. after its placeholder if the folder is meant."
                    .formatted(text));
          });
    }
  }

  /** Returns the first text in which an empty value of this item would end a path. */
  public Optional<String> pathEndedBy(Bytes item) {
    Expansion expansion = Expansion.lenient(command, item);
    for (String text : texts) {
      String outline = expansion.markWord(text).fill(EmptyCells::outline).replace("\\/", "x");
      if (outline.contains(EMPTY)
          && PATH_END.matcher(SUBSTITUTION.matcher(outline).replaceAll("x")).find()) {
        return Optional.of(OneLine.of(Bytes.latin1(text).text(), 200));
      }
    }
    return Optional.empty();
  }

  /** Reduces a value to whether it is empty, names a folder, or is anything else. */
  private static String outline(Values values) {
    String value = String.join("", values.texts());
    if (value.isEmpty()) {
      return EMPTY;
    }
    return value.endsWith("/") && !value.contains("://") ? "x/" : "x";
  }
}
