package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.item.Bytes;

/** The destination of a {@link LogView}. */
public interface LogOutput {
  /** Writes text of the log. */
  void write(Bytes text);

  /** Shows a sentence about an attempt, which is not part of the log's text. */
  void notice(String sentence);
}
