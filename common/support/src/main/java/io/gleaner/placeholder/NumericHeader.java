package io.gleaner.placeholder;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.OneLine;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Recognizes a table without a header, whose first row would be lost as the names of columns. */
public final class NumericHeader {
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?([0-9]+([.,][0-9]*)?|\\.[0-9]+)([eE][-+]?[0-9]+)?");

  private NumericHeader() {}

  /**
   * Throws a configuration error if all names of a table's columns are numbers, and the texts
   * select columns only by their positions.
   *
   * @param texts a command's words, and the other texts that have placeholders
   * @param isStrict see {@link CommandWords#checkNames}
   */
  public static void check(List<Bytes> texts, Bytes firstRow, BooleanSupplier isStrict) {
    Columns row = Columns.of(firstRow);
    if (!row.names().isEmpty()
        && row.names().stream().allMatch(NUMBER.asMatchPredicate())
        && !hasRowLabels(row)
        && usesOnlyPositions(texts, row.names())
        && isStrict.getAsBoolean()) {
      throw GleanerException.configuration(
          "The table's header has only numbers (%s), so it seems to be a row of data, which would not run. Add a line with the names of the columns above it. If it is the header, give one column a name that is not a number."
              .formatted(OneLine.of(String.join(", ", row.names()), 80)));
    }
  }

  /** The labels that pandas and R write are in a first column without a name, which is called 1. */
  private static boolean hasRowLabels(Columns row) {
    String label = row.values().get(0).latin1();
    return row.names().size() > 1
        && row.names().get(0).equals("1")
        && (label.equals("0") || !NUMBER.matcher(label).matches());
  }

  private static boolean usesOnlyPositions(List<Bytes> texts, List<String> names) {
    List<String> used =
        texts.stream()
            .flatMap(text -> Expansion.BRACES.matcher(text.latin1().replace("${", "")).results())
            .map(braces -> braces.group(1).replaceFirst("[./]{1,2}$", ""))
            .toList();
    return used.stream().anyMatch(column -> isPosition(column, names.size()))
        && used.stream().noneMatch(it -> names.contains(it) && !isPosition(it, names.size()));
  }

  private static boolean isPosition(String column, int width) {
    return column.matches("-?[1-9][0-9]{0,8}") && Math.abs(Integer.parseInt(column)) <= width;
  }
}
