package io.gleaner.coordinator.input;

/** How the input is cut into items. */
public enum ItemFormat {
  /** Each line is an item. The last line counts even without its line end. */
  LINES,
  /** An item up to each NUL byte, as {@code find -print0} writes them; newlines are part of it. */
  NUL,
  /** An item up to each occurrence of a delimiter that the user chose. */
  DELIMITED,
  /** A JSON text a line, as it stands but for white space round it; blank lines are no items. */
  JSONL,
  /** A table (RFC 4180) with a header; an item is a row, as {@link io.gleaner.item.Columns}. */
  CSV,
  /** Each item is a block of whole records, with their line ends. */
  BLOCKS;

  /** Returns true if automatic {@link Cleaning} applies to this format. */
  public boolean isText() {
    return this == LINES || this == JSONL || this == CSV;
  }
}
