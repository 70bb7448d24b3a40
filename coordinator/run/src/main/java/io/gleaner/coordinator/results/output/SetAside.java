package io.gleaner.coordinator.results.output;

import java.nio.file.Path;

/**
 * Something that was in the way of an output, and has been kept as a copy.
 *
 * @param forGood whether the copy stays until the user deletes it
 * @param unedited whether it is known to be what the Job itself had put there
 */
public record SetAside(Path original, Path copy, Reason reason, boolean forGood, boolean unedited) {
  /** Why something was set aside, in words that follow its name. */
  public enum Reason {
    INPUT("which was its own input"),
    OTHER_KIND("which was of another kind (file, folder or link)"),
    EDITED("which was edited after the Job had written it"),
    FOLDER("which was a folder with content");

    final String words;

    Reason(String words) {
      this.words = words;
    }
  }

  /** Returns whether deleting the copy may cost something that the Job cannot make again. */
  boolean mayBeIrreplaceable() {
    return !unedited || reason == Reason.INPUT;
  }
}
