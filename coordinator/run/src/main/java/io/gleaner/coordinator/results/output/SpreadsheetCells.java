package io.gleaner.coordinator.results.output;

import java.util.regex.Pattern;

/** Keeps spreadsheets from running the text of a cell as a formula. */
final class SpreadsheetCells {
  /** Some importers trim a cell first, and East Asian versions accept the full-width signs too. */
  private static final Pattern FORMULA_START =
      Pattern.compile("[\\t\\r]|[\\s\\p{Z}\\uFEFF]*+[-+=@\\uFF0D\\uFF0B\\uFF1D\\uFF20]");

  /** A signed number as programs print it, or a lone sign, which often stands for "no value". */
  private static final Pattern HARMLESS =
      Pattern.compile(
          " *+[-+](?:[.,]?+\\d[\\d.,]*+(?:e[-+]?\\d++)?%?|inf|infinity|nan)?\\s*+",
          Pattern.CASE_INSENSITIVE);

  private SpreadsheetCells() {}

  /** Returns whether a spreadsheet could take the cell for a formula. Numbers are none. */
  static boolean isFormula(String cell) {
    return FORMULA_START.matcher(cell).lookingAt() && !HARMLESS.matcher(cell).matches();
  }

  /** Returns the cell with the leading apostrophe that marks it as text. */
  static String escape(String cell) {
    return "'" + cell;
  }
}
