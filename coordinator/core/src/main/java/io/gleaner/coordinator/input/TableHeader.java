package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.OneLine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The names of a table's columns, against which its rows are checked. */
final class TableHeader {
  private final InputReport report;
  private final long line;
  private final boolean lenient;
  private final List<String> names;
  private boolean hasRows;

  /**
   * Reads a header. Throws a configuration error if a name is missing or occurs twice.
   *
   * @param lenient whether to ignore separators at the end of the header and of rows
   */
  TableHeader(List<Bytes> cells, long line, boolean lenient, InputReport report) {
    this.report = report;
    this.line = line;
    this.lenient = lenient;
    this.names = names(lenient ? withoutBlankEnd(cells, 1) : cells);
  }

  /**
   * Returns the name of a column, given its cell. A spreadsheet's header may be in Latin-1, while a
   * placeholder is always typed in UTF-8. Items contain these names, so stored Jobs would not
   * resume if they were decoded in another way.
   */
  static String name(Bytes cell) {
    return cell.textOrLatin1().strip();
  }

  List<String> names() {
    return names;
  }

  /** Returns the item of a row. Throws a configuration error if it does not fit the header. */
  Bytes item(List<Bytes> row, long rowLine) {
    List<Bytes> values = lenient ? withoutBlankEnd(row, names.size()) : row;
    if (values.size() != names.size()) {
      throw report.error(
          rowLine,
          "has another number of columns than the header: %s, not %s%s"
              .formatted(values.size(), names.size(), advice(values, rowLine)));
    }
    hasRows = true;
    return new Columns(names, values).item();
  }

  private String advice(List<Bytes> values, long rowLine) {
    if (!values.isEmpty() && values.get(0).latin1().startsWith("```")) {
      return ". It is a Markdown code fence: remove it";
    }
    if (names.get(0).startsWith("```")) {
      return ". Line %s is a Markdown code fence: remove it".formatted(line);
    }
    if (values.size() < names.size()) {
      return "";
    }
    if (hasRows) {
      // Notes above a table, such as "Exported,today", look like a narrow table of their own.
      boolean mayBeHeader =
          rowLine - line <= CsvPreamble.MAX_TITLE_ROWS
              && names.size() <= 2
              && values.stream()
                  .noneMatch(value -> Trim.isBlank(value) || CsvPreamble.isNumber(value.latin1()));
      return mayBeHeader
          ? ". If this line is the header, add --skip-rows %s".formatted(rowLine - 1)
          : "";
    }
    return ". If line %s is a title and the header is on line %s, add --skip-rows %s"
        .formatted(line, rowLine, rowLine - 1);
  }

  private List<Bytes> withoutBlankEnd(List<Bytes> cells, int minimum) {
    int size = cells.size();
    while (size > minimum && Trim.isBlank(cells.get(size - 1))) {
      size--;
    }
    if (size < cells.size()) {
      report.altered("ignored separators at the end of rows");
    }
    return cells.subList(0, size);
  }

  private List<String> names(List<Bytes> cells) {
    Map<String, Integer> numbers = new LinkedHashMap<>();
    for (Bytes cell : cells) {
      int number = numbers.size() + 1;
      String name = name(cell);
      if (name.isEmpty() && number == 1 && cells.size() > 1) {
        // pandas and R write the row labels as a first column without a name.
        name = "1";
      }
      Integer earlier = numbers.putIfAbsent(name, number);
      if (name.isEmpty() || earlier != null) {
        String fault =
            name.isEmpty()
                ? "gives column %s no name".formatted(number)
                : "names columns %s and %s both %s"
                    .formatted(earlier, number, OneLine.of(name, 80));
        throw report.error(
            line,
            "is the header, and %s. If the header is further down, add --skip-rows N to skip the N lines above it"
                .formatted(fault));
      }
    }
    return List.copyOf(numbers.keySet());
  }
}
