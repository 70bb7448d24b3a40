package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Items whose columns are the parts of a line, optionally named by a header. As in GNU parallel,
 * white space around a part is removed, and a header without a given separator is split at tabs.
 * Blank lines are skipped wherever lines are split.
 */
final class ColumnItems implements ItemCursor {
  private final Records lines;
  private final InputReport report;
  private final ItemCut cut;
  private @Nullable Pattern separator;
  private @Nullable TableHeader header;
  private long index;
  private int width;

  ColumnItems(Records lines, InputReport report, ItemCut cut) {
    this.lines = lines;
    this.report = report;
    this.cut = cut;
    String expression = cut.table().separator();
    this.separator = expression == null ? null : pattern(expression);
  }

  /** Compiles a separator's regular expression so that it matches bytes, as the lines are bytes. */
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
          "--colsep '%s' is not a regular expression: %s."
              .formatted(expression, e.getDescription().toLowerCase(Locale.ROOT)));
    }
  }

  @Override
  public @Nullable WorkItem next() {
    Bytes line = nextLine();
    if (line != null && cut.table().header() && header == null) {
      if (separator == null && line.latin1().indexOf('\t') >= 0) {
        separator = Pattern.compile("\t");
      }
      header = new TableHeader(split(line), lines.number(), cut.cleaning().automatic(), report);
      line = nextLine();
    }
    if (line == null) {
      return null;
    }
    Bytes item = header == null ? unnamed(split(line)) : header.item(split(line), lines.number());
    return cut.item(index++, item, "line " + lines.number() + " of " + report.name());
  }

  private @Nullable Bytes nextLine() {
    Bytes line = lines.next();
    while (line != null && separator != null && Trim.isBlank(line)) {
      line = lines.next();
    }
    return line;
  }

  private List<Bytes> split(Bytes line) {
    if (separator == null) {
      return List.of(cut.cleaning().trimOr(Trim.NONE).apply(line));
    }
    return Stream.of(separator.split(line.latin1(), -1))
        .map(Bytes::latin1)
        .map(cut.cleaning().trimOr(Trim.BOTH)::apply)
        .toList();
  }

  private Bytes unnamed(List<Bytes> values) {
    width = width == 0 ? values.size() : width;
    if (values.size() != width) {
      throw report.error(
          lines.number(),
          "has another number of columns than the lines before: %s, not %s"
              .formatted(values.size(), width));
    }
    return new Columns(List.of(), values).item();
  }
}
