package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;

/**
 * How many rows of the input make one item.
 *
 * @param maxRows the maximum number of rows
 * @param copies how often each value occurs in the command, or 0 if only rows are counted and the
 *     length of the command does not matter
 * @param contextBytes the length of the text that is repeated with each value
 * @param slots the number of items into which the rows at the end of the input are divided
 */
public record Batching(int maxRows, int copies, int contextBytes, int slots) {
  /** Makes each row an item. */
  public static final Batching NONE = of(1);

  /** Half of Linux's limit for one argument, which a whole command is when a shell runs it. */
  static final int MAX_COMMAND_BYTES = 1 << 16;

  /** Returns batches with a fixed number of rows. */
  public static Batching of(int rows) {
    return new Batching(rows, 0, 0, 1);
  }

  boolean isNone() {
    return maxRows == 1;
  }

  /** Returns how many bytes a row adds to the command, with quotes and a space. */
  long commandBytes(Bytes row) {
    return copies * (row.size() + 3L) + contextBytes;
  }
}
