package io.gleaner.queue.amqp;

/**
 * Decides when to report that the broker refuses access: at once if the operation has never worked,
 * and otherwise after several consecutive refusals. A broker whose users are being recreated
 * refuses valid clients for a short time.
 */
final class RefusalCount {
  /**
   * The number of consecutive refusals that are reported as an error. With the usual retry delays
   * they take about 20 s.
   */
  static final int IN_A_ROW = 8;

  private boolean worked;
  private int row;

  void worked() {
    worked = true;
    row = 0;
  }

  /** Records a refusal, and returns true if it should be reported. */
  boolean counts() {
    row++;
    return !worked || row >= IN_A_ROW;
  }
}
