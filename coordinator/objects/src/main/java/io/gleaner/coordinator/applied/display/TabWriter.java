package io.gleaner.coordinator.applied.display;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Aligns tab-separated cells as Go's {@code text/tabwriter} does. A column's width is computed over
 * each run of consecutive lines that have that column. The last cell of a line is never padded.
 */
final class TabWriter {
  private final int minimum;
  private final int padding;
  private final List<String> lines = new ArrayList<>();

  TabWriter(int minimum, int padding) {
    this.minimum = minimum;
    this.padding = padding;
  }

  static TabWriter describing() {
    return new TabWriter(0, 2);
  }

  void line(String text) {
    lines.add(text);
  }

  void line(int level, String text) {
    line("  ".repeat(level) + text);
  }

  @Override
  public String toString() {
    String[][] cells = lines.stream().map(line -> line.split("\t", -1)).toArray(String[][]::new);
    int columns = Stream.of(cells).mapToInt(line -> line.length).max().orElse(0) - 1;
    for (int column = 0; column < columns; column++) {
      int start = 0;
      while (start < cells.length) {
        int end = start;
        int width = minimum;
        for (; end < cells.length && cells[end].length > column + 1; end++) {
          width = Math.max(width, cells[end][column].length() + padding);
        }
        for (; start < end; start++) {
          cells[start][column] += " ".repeat(width - cells[start][column].length());
        }
        // Skip the line that ended the run, because it does not have this column.
        start++;
      }
    }
    return Stream.of(cells).map(line -> String.join("", line) + "\n").collect(Collectors.joining());
  }
}
