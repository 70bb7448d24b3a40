package io.gleaner.coordinator.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table with a header: CSV (RFC 4180), or the same with tabs, ; or |. Values are
 * bytes, so that none is lost where the file is not UTF-8. Blank lines are skipped, and so are rows
 * of nothing but separators, which spreadsheets write for them.
 */
final class CsvItems implements ItemCursor {
  private static final Pattern TOTAL = Pattern.compile("(?i)\\s*(grand )?totals?:?\\s*");
  private static final Pattern UNIT = Pattern.compile("|-|[\\[(][^\\d\\s,\"'][^,]{0,11}[\\])]");
  private static final Pattern OTHER_SEPARATOR = Pattern.compile("[\t;|]");

  private final ChunkedInput in;
  private final InputReport report;
  private final ItemCut cut;
  private final boolean clean;
  private final CsvRows row = new CsvRows();
  private @Nullable Iterator<List<Bytes>> rows;
  private @Nullable TableHeader header;
  private boolean spacedHeader;
  private long index;

  /** The line of the latest row if it begins with "Total", and otherwise 0. */
  private long totalLine;

  CsvItems(ChunkedInput in, InputReport report, ItemCut cut) {
    this.in = in;
    this.report = report;
    this.cut = cut;
    this.clean = cut.cleaning().automatic();
  }

  @Override
  public @Nullable WorkItem next() {
    if (rows == null) {
      rows = open();
      List<Bytes> names = nextRow(rows);
      header = names == null ? null : new TableHeader(names, row.line(), clean, report);
    }
    List<Bytes> values = nextRow(rows);
    while (values != null && isEmpty(values)) {
      values = nextRow(rows);
    }
    if (values == null || header == null) {
      if (totalLine > 0) {
        report.warn(totalLine, "looks like a row of totals, and counts as an item like any other");
      }
      return null;
    }
    List<Bytes> trimmed = trim(values);
    Bytes item = header.item(trimmed, row.line());
    if (clean) {
      warnAbout(trimmed, header.names());
    }
    return cut.item(index++, item, "line " + row.line() + " of " + report.name());
  }

  private Iterator<List<Bytes>> open() {
    try {
      CsvPreamble.Dialect dialect = new CsvPreamble(in, cut.table(), cut.cleaning(), report).skip();
      spacedHeader = dialect.spaced();
      boolean spaceBeforeQuotes = spacedHeader || cut.cleaning().trimOr(Trim.NONE) != Trim.NONE;
      return CsvReader.builder()
          .fieldSeparator(dialect.separator())
          .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
          .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
          .allowUnclosedQuote(false)
          .trimWhitespacesAroundQuotes(spaceBeforeQuotes && !dialect.separator().isBlank())
          .build(row, in, ISO_8859_1)
          .iterator();
    } catch (IOException e) {
      throw FileErrors.reading(report.name(), e);
    }
  }

  private boolean isEmpty(List<Bytes> values) {
    if (values.size() > 1 && values.stream().allMatch(Bytes.EMPTY::equals)) {
      return true;
    }
    if (!values.stream().allMatch(Trim::isBlank)) {
      return false;
    }
    if (cut.cleaning().skipBlank()) {
      return true;
    }
    boolean spaces = clean && IntStream.range(0, values.size()).noneMatch(row::isQuoted);
    if (spaces) {
      report.altered("skipped rows of spaces");
    }
    return spaces;
  }

  private List<Bytes> trim(List<Bytes> values) {
    Trim asked = cut.cleaning().trim();
    if (asked != null) {
      return values.stream().map(asked::apply).toList();
    }
    if (!clean || !(spacedHeader || hasSpaceAfterEachSeparator(values))) {
      return values;
    }
    List<Bytes> trimmed =
        IntStream.range(0, values.size())
            .mapToObj(i -> row.isQuoted(i) ? values.get(i) : Trim.BOTH.apply(values.get(i)))
            .toList();
    if (spacedHeader || !trimmed.equals(values)) {
      report.altered("removed spaces after separators");
    }
    return trimmed;
  }

  /**
   * Returns whether a space follows every separator in a row. One such space may be part of a
   * value, so two are required.
   */
  private boolean hasSpaceAfterEachSeparator(List<Bytes> values) {
    int spaces = 0;
    for (int i = 1; i < values.size(); i++) {
      Bytes value = values.get(i);
      if (value.size() > 0) {
        if (row.isQuoted(i)
            || !Trim.startsWithSpace(value)
            || value.latin1().stripLeading().startsWith("\"")) {
          return false;
        }
        spaces++;
      }
    }
    return spaces >= 2;
  }

  private void warnAbout(List<Bytes> values, List<String> names) {
    String first = values.get(0).latin1();
    totalLine = names.size() > 1 && TOTAL.matcher(first).matches() ? row.line() : 0;
    if (index == 0
        && names.size() == 1
        && cut.table().separator() == null
        && cut.table().usedNames().stream().noneMatch(names.get(0)::equalsIgnoreCase)
        && !row.isQuoted(0)
        && OTHER_SEPARATOR.matcher(first).find()) {
      report.warn(
          row.line(),
          "seems to have several columns, but the header has one. If this line is the header, add --skip-rows %s"
              .formatted(row.line() - 1));
    }
    if (index == 0
        && names.size() > 1
        && values.stream().allMatch(value -> UNIT.matcher(value.latin1()).matches())) {
      report.warn(row.line(), "looks like a row of units, and counts as an item like any other");
    }
    for (int i = 0; i < names.size() && !report.hasWarned(); i++) {
      Bytes value = values.get(i);
      if (cut.cleaning().trim() == null
          && !row.isQuoted(i)
          && (Trim.startsWithSpace(value) || Trim.endsWithSpace(value))) {
        report.warn(
            row.line(),
            "has spaces around the value in column %s, which stay part of it. --trim removes them"
                .formatted(i + 1));
      }
    }
  }

  private @Nullable List<Bytes> nextRow(Iterator<List<Bytes>> from) {
    try {
      return from.hasNext() ? from.next() : null;
    } catch (CsvParseException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw cause instanceof GleanerException known
          ? known
          : report.error(row.line(), "is not valid CSV: " + explain(cause));
    } catch (UncheckedIOException e) {
      throw FileErrors.reading(report.name(), Objects.requireNonNull(e.getCause()));
    }
  }

  private String explain(Throwable parserError) {
    String message = String.valueOf(parserError.getMessage());
    if (message.contains("after closing quote")) {
      return "text follows the quote that closes column %s. Write a quote within a value as \"\""
          .formatted(row.column());
    }
    return message.contains("Unclosed")
        ? "the quote that opens column %s is never closed".formatted(row.column())
        : "column %s opens a quote that is never closed, or is longer than 16 MiB"
            .formatted(row.column());
  }
}
