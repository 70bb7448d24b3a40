package io.gleaner.coordinator.history;

/**
 * The form of a history's command, which stays the same in all its runs.
 *
 * @param output whether each item writes an {@code --output} file
 */
public record Shape(boolean output, Inputs inputs, Destination destination) {
  /** What each item declares with {@code --when-newer}. */
  public enum Inputs {
    FILE,
    FOLDER,
    TWO_FILES,
    NONE
  }

  /** Where the results go. */
  public enum Destination {
    ORDERED,
    TABLE,
    UNORDERED
  }

  /** Returns a seed's shape. Any 24 consecutive seeds have all shapes. */
  static Shape of(int seed) {
    return new Shape(seed % 2 == 1, Inputs.values()[seed / 2 % 4], Destination.values()[seed % 3]);
  }
}
