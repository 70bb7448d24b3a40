package io.gleaner.worker.handler;

/**
 * Receives the lines that commands write to standard error. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface StderrSink {
  /**
   * Receives one line without its terminator. A line longer than 8 KiB arrives in several pieces.
   */
  void line(Assignment attempt, String line);

  /** Receives the reason for which Gleaner has failed an attempt. */
  default void failure(Assignment attempt, String reason) {
    line(attempt, reason);
  }
}
