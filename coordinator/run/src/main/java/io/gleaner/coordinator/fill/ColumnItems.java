package io.gleaner.coordinator.fill;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Items whose columns are parts of a line, or some lines. White space round a part is none of it,
 * as with GNU parallel; blank lines are no rows.
 */
final class ColumnItems implements ItemCursor {
  private final ItemCursor lines;
  private final String name;
  private final ItemCut cut;
  private final @Nullable Pattern separator;
  private long lineNumber;
  private long index;
  private int width;

  ColumnItems(ItemCursor lines, String name, ItemCut cut) {
    this.lines = lines;
    this.name = name;
    this.cut = cut;
    this.separator = cut.separator() == null ? null : pattern(cut.separator());
  }

  /** Lines are bytes, and so is the expression. */
  private static Pattern pattern(String expression) {
    try {
      Pattern pattern = Pattern.compile(Bytes.utf8(expression).latin1());
      GleanerException.refuseIf(
          pattern.matcher("").matches(),
          "--colsep '%s' is a regular expression that would cut between all characters: write | as '[|]', and + for *."
              .formatted(expression));
      return pattern;
    } catch (PatternSyntaxException e) {
      throw GleanerException.configuration(
          "--colsep '%s' is no regular expression: %s."
              .formatted(expression, e.getDescription().toLowerCase(Locale.ROOT)));
    }
  }

  @Override
  public @Nullable WorkItem next() {
    List<Bytes> values = separator == null ? together() : parts(separator);
    return values.isEmpty()
        ? null
        : cut.item(
            index++, new Columns(List.of(), values).item(), "line " + lineNumber + " of " + name);
  }

  private List<Bytes> together() {
    List<Bytes> values = new ArrayList<>();
    for (Bytes line = line(); line != null; ) {
      values.add(line);
      line = values.size() < cut.together() ? line() : null;
    }
    return values;
  }

  private List<Bytes> parts(Pattern between) {
    Bytes line = line();
    while (line != null && line.latin1().isBlank()) {
      line = line();
    }
    if (line == null) {
      return List.of();
    }
    List<Bytes> parts =
        Stream.of(between.split(line.latin1(), -1)).map(String::strip).map(Bytes::latin1).toList();
    width = width == 0 ? parts.size() : width;
    if (parts.size() != width) {
      throw GleanerException.configuration(
          "Line %s of %s has another number of columns than the lines before: %s, not %s."
              .formatted(lineNumber, name, parts.size(), width));
    }
    return parts;
  }

  private @Nullable Bytes line() {
    WorkItem line = lines.next();
    lineNumber = line == null ? lineNumber : line.index() + 1;
    return line == null ? null : line.body();
  }
}
