package io.gleaner.worker.handler;

import io.gleaner.itemlog.LogStream;
import io.gleaner.ledger.AttemptOutcome;

/**
 * Receives what attempts print, and when they begin and end. Except for notes, all calls for one
 * attempt come from the thread that runs it. They never block, and no call fails.
 */
public interface AttemptLogs {
  /** Discards everything. */
  AttemptLogs NONE = new AttemptLogs() {};

  /** Reports that an attempt starts. */
  default void began(Assignment assignment, Stopwatch watch) {}

  /** Copies the first {@code count} bytes of the array. Does nothing once the attempt has ended. */
  default void write(Assignment assignment, LogStream stream, byte[] bytes, int count) {}

  /** Logs an event of a running attempt, in words that follow "The attempt". */
  default void note(Assignment assignment, String event) {}

  /** Reports an attempt's end. */
  default void ended(Assignment assignment, AttemptOutcome outcome, RunningAttempt attempt) {}

  /**
   * Stores the logs of the attempts that have ended, so that whoever sees an outcome also finds its
   * log. It waits only briefly for that. The worker calls it before it reports outcomes.
   */
  default void flush() {}
}
