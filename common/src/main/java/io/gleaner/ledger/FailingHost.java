package io.gleaner.ledger;

/**
 * A host that gets no items because its attempts keep failing.
 *
 * @param leftOut true if an item that failed there has succeeded elsewhere, and false if the host
 *     is only paused
 * @param error the error of its last attempt
 * @param errorTail the end of that attempt's standard error
 */
public record FailingHost(String name, boolean leftOut, String error, String errorTail) {

  /** Creates a host from the ledger's text, which has a NUL between the error and its tail. */
  public static FailingHost of(String name, boolean leftOut, String stored) {
    String[] parts = stored.split("\0", 2);
    return new FailingHost(name, leftOut, parts[0], parts.length > 1 ? parts[1] : "");
  }
}
