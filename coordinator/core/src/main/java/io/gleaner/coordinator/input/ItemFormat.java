package io.gleaner.coordinator.input;

/** How the input is cut into items. */
public enum ItemFormat {
  /** Each line is an item. The last line counts even without its line end. */
  LINES,
  /**
   * Each item ends at a NUL byte, as {@code find -print0} writes them, and may contain newlines.
   */
  NUL,
  /** Each item ends at a delimiter that the user chose. */
  DELIMITED,
  /**
   * Each line is a JSON text, which is kept unchanged except for surrounding white space. Blank
   * lines are skipped.
   */
  JSONL,
  /**
   * Each row of a table with a header (RFC 4180) is an item, encoded as {@link
   * io.gleaner.item.Columns}.
   */
  CSV,
  /** Each item is a block of whole records, with their line ends. */
  BLOCKS;

  /** Returns true if automatic {@link Cleaning} applies to this format. */
  public boolean isText() {
    return this == LINES || this == JSONL || this == CSV;
  }
}
