package io.gleaner.faults.fault;

import java.util.List;

/** The commands that a user gives to a Job while it runs. Each waits for its command to end. */
public interface JobUser {
  /** Returns the items that may be cancelled without changing the Job's total or its verdict. */
  List<Integer> cancellableItems();

  /** Returns the items whose handlers have started and not ended. */
  List<Integer> runningItems();

  /** Cancels an item, and returns true if the command succeeded. */
  boolean cancel(int index);

  /**
   * Gives the run this many workers more than it started with, and returns true if the command
   * succeeded.
   */
  boolean scaleBy(int workers);
}
