package io.gleaner.command;

/**
 * A path that has a placeholder, and so belongs to one item.
 *
 * @param template the path from the run's folder, with the default placeholders. It may have
 *     wildcards.
 */
public record ItemPath(String template, Use use) {
  /** What the command does with the path. */
  public enum Use {
    /** It follows an option such as {@code -o}, or is created as a folder. */
    PROBABLE_OUTPUT,
    /** It is only assigned, tested or printed, and may be read in a way that cannot be seen. */
    MENTIONED,
    /** It may be read. */
    INPUT,
    /** It follows {@code >} or {@code tee}, and is no log, not temporary, and not read again. */
    OUTPUT
  }
}
