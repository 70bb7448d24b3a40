package io.gleaner.config;

import io.gleaner.failure.GleanerException;
import java.util.Optional;

/**
 * The maximum sizes of items and results that the broker, the ledger and a worker's heap can
 * handle. The user's limits are checked against them before a Job starts.
 */
public final class SizeLimits {
  /**
   * The upper bound, in bytes, for the configurable item size limit. An item and its output travel
   * in one Redis reply, and by default Redis disconnects a pub/sub client once 32 MB are waiting
   * for it. RabbitMQ 4 accepts messages of up to 16 MiB.
   */
  public static final int MAX_ITEM_BYTES = 8 << 20;

  /**
   * The upper bound, in bytes, for the configurable result size limit. The bound is lower for a
   * worker that runs more than four items at once.
   */
  public static final int MAX_RESULT_BYTES = 16 << 20;

  /**
   * The default size limit, in bytes, for both items and results. It is allowed however many items
   * a worker runs at once.
   */
  public static final int DEFAULT = 1 << 20;

  /**
   * The maximum total size, in bytes, of the results of all items that a worker runs at once. The
   * worker's heap holds all of them, some in several copies.
   */
  private static final int MAX_BYTES_PER_WORKER = 64 << 20;

  private SizeLimits() {}

  /**
   * Checks an item size limit. Returns the error text, to be printed after the option's name, or
   * empty if the limit is valid.
   */
  public static Optional<String> checkItemLimit(long bytes) {
    return checkRange(
        bytes, MAX_ITEM_BYTES, ": put larger data in a file, and use its name as the item.");
  }

  /**
   * Checks a result size limit for workers that each run {@code slots} items at once. Returns the
   * error text, to be printed after the option's name, or empty if the limit is valid.
   */
  public static Optional<String> checkResultLimit(long bytes, long slots) {
    long max =
        Math.max(DEFAULT, Math.min(MAX_RESULT_BYTES, MAX_BYTES_PER_WORKER / Math.max(1, slots)));
    String where = max < MAX_RESULT_BYTES ? " with " + slots + " items at once in a worker" : "";
    return checkRange(bytes, max, where + ": write more to a file, and print only its name.");
  }

  private static Optional<String> checkRange(long bytes, long max, String advice) {
    String text = max % (1 << 20) == 0 ? (max >> 20) + "MiB" : max + " bytes";
    return bytes >= 1 && bytes <= max
        ? Optional.empty()
        : Optional.of("must be between 1 byte and " + text + advice);
  }

  /**
   * Returns whether a worker's heap has room for {@code slots} results of {@code bytes} bytes each.
   */
  public static boolean fitsIn(long bytes, long slots) {
    return bytes * slots <= MAX_BYTES_PER_WORKER;
  }

  /**
   * Throws a configuration error if {@code problem} is present. The message is the option's name
   * followed by the problem.
   */
  public static void require(String option, Optional<String> problem) {
    GleanerException.refuseIf(problem.isPresent(), option + " " + problem.orElse(""));
  }
}
