package io.gleaner.command;

/**
 * A path that has a placeholder, and so belongs to one item.
 *
 * @param template the path from the run's folder, with the default placeholders. It may have
 *     wildcards.
 */
public record ItemPath(String template, Use use) {
  /** What the command does with the path. If it does several things, the path occurs again. */
  public enum Use {
    /** It follows an option such as {@code -o}, or is created as a folder. */
    PROBABLE_OUTPUT,
    /** Nothing shows that it is written. */
    INPUT,
    /** It follows {@code >} or {@code tee}, and is neither a log nor temporary. */
    OUTPUT
  }
}
