package io.gleaner.coordinator.applied.display;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A table in the format of {@code kubectl get}.
 *
 * @param wide the number of trailing columns that are shown only with {@code -o wide}
 */
public record Table(List<String> headers, int wide, List<List<String>> rows) {
  private static final int MIN_COLUMN_WIDTH = 6;
  private static final int COLUMN_GAP = 3;

  /** A column's header and the function that computes its cell in each row. */
  record Column<T>(String header, Function<T, String> cell) {}

  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only read.
  static <T> Table of(List<T> shown, int wide, Column<T>... columns) {
    List<Column<T>> all = List.of(columns);
    return new Table(
        all.stream().map(Column::header).toList(),
        wide,
        shown.stream()
            .map(one -> all.stream().map(column -> column.cell().apply(one)).toList())
            .toList());
  }

  /**
   * Formats the table.
   *
   * @param all whether to include the columns of {@code -o wide}
   * @param prefix text to put before each name, such as {@code job.batch/} when several kinds are
   *     listed
   */
  public String text(boolean withHeaders, boolean all, String prefix) {
    TabWriter writer = new TabWriter(MIN_COLUMN_WIDTH, COLUMN_GAP);
    int columns = all ? headers.size() : headers.size() - wide;
    if (withHeaders) {
      writer.line(String.join("\t", headers.subList(0, columns)));
    }
    for (List<String> row : rows) {
      writer.line(prefix + String.join("\t", row.subList(0, columns)));
    }
    return writer.toString();
  }

  /**
   * Formats the rows without a header, with columns at least as wide as those of a table that was
   * printed earlier.
   */
  public String textAfter(Table before, boolean all) {
    List<List<String>> both = new ArrayList<>(before.rows());
    both.addAll(rows);
    String text = new Table(headers, wide, both).text(true, all, "");
    return text.lines()
        .skip(1L + before.rows().size())
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }
}
