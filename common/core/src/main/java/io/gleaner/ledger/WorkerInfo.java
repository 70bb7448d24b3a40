package io.gleaner.ledger;

import io.gleaner.item.OneLine;
import java.util.SortedMap;

/**
 * The description of itself that a worker sends with every heartbeat.
 *
 * @param id an identifier that is unique to the worker's process
 * @param state one word that says what the worker is doing
 * @param done the number of items that the worker has committed as done
 * @param running the number of handlers that are running now
 * @param slots the maximum number of handlers that the worker runs at once
 * @param items the start of the text of each running item, by index. Items in a batch or chunk,
 *     which finish quickly, are left out.
 * @param error a sentence with the lasting problem that keeps the worker from working now, such as
 *     a broker that refuses it; empty if there is none, and for workers before version 0.6
 */
public record WorkerInfo(
    String id,
    String host,
    long pid,
    String state,
    long done,
    int running,
    int slots,
    SortedMap<Long, String> items,
    String error) {
  private static final int MAX_ERROR_LENGTH = 500;

  /** The state of a worker that holds nothing: no delivery and no grant. */
  public static final String IDLE = "idle";

  /** The state of a worker that runs one item alone, or waits to, because it may kill workers. */
  public static final String ISOLATING = "isolating";

  /**
   * The state of a worker that takes no new items, because too many of its items wait for retries.
   */
  public static final String FULL = "full";

  /** The state of a worker that takes no more items, and exits before its Job has ended. */
  public static final String STOPPING = "stopping";

  /** Describes a worker that has no error. */
  public WorkerInfo(
      String id,
      String host,
      long pid,
      String state,
      long done,
      int running,
      int slots,
      SortedMap<Long, String> items) {
    this(id, host, pid, state, done, running, slots, items, "");
  }

  /** Returns a copy whose error is the {@link #errorText} of a message. */
  public WorkerInfo withError(String message) {
    return new WorkerInfo(id, host, pid, state, done, running, slots, items, errorText(message));
  }

  /** Returns a copy that leaves this many items out of those that are running. */
  public WorkerInfo withFewerRunning(int count) {
    int fewer = Math.max(0, running - count);
    return new WorkerInfo(id, host, pid, state, done, fewer, slots, items, error);
  }

  /** Returns a message as one line of limited length, without the login of any URI in it. */
  public static String errorText(String message) {
    return OneLine.of(message.replaceAll("://\\S*@", "://"), MAX_ERROR_LENGTH);
  }
}
