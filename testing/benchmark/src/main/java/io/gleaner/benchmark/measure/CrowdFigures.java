package io.gleaner.benchmark.measure;

/**
 * What a number of workers achieved once all of them had joined.
 *
 * @param busyShare the share of the slots' time in which a handler ran, from 0 to 1
 * @param redisMillis the CPU time of Redis for each finished item
 * @param afterKill what became of the Job after a tenth of the workers was killed, or empty if none
 *     was
 */
public record CrowdFigures(
    int workers,
    boolean sizes,
    double itemsPerSecond,
    double busyShare,
    double redisMillis,
    String afterKill) {
  public static final int ITEM_SECONDS = 20;

  /** The beginning of {@code afterKill} if the Job went wrong. */
  public static final String FAILED = "failed: ";
}
