package io.gleaner.coordinator.messages;

/**
 * Decides how many unacknowledged messages a consumer may hold. Each message in the window spends a
 * delivery if the consumer ends, and a quorum queue drops a message after a few of those. So the
 * window starts at one, and doubles only after as many messages have been logged. Not thread-safe.
 */
final class Window {
  /** The largest window, and so the most messages that a crash can repeat. */
  static final int MAX_MESSAGES = 2_000;

  /** The broker keeps the messages of the window in memory. */
  private static final long MAX_BYTES = 32 << 20;

  private int size = 1;
  private long loggedAtSize;
  private long leftToTakeSingly;

  /** The mean size of about as many of the latest messages as the window holds. */
  private double meanBytes;

  int size() {
    return size;
  }

  /** Notes that a message has been logged. */
  void count(long bytes) {
    loggedAtSize++;
    leftToTakeSingly--;
    meanBytes += (bytes - meanBytes) / size;
  }

  boolean wantsOtherSize() {
    return wantedSize() != size;
  }

  /** Takes the size that suits the messages so far. */
  void adapt() {
    resize(wantedSize());
  }

  private int wantedSize() {
    int fitting = (int) Math.max(1, Math.min(MAX_MESSAGES, MAX_BYTES / (meanBytes + 1)));
    int doubled = Math.min(MAX_MESSAGES, 2 * size);
    if (fitting <= size / 2) {
      return fitting;
    }
    return doubled <= fitting && loggedAtSize >= size && leftToTakeSingly <= 0 ? doubled : size;
  }

  /** Prepares for a new consumer. */
  void restart() {
    resize(1);
  }

  /** Keeps the next consumer at one message until it has passed all that this window held. */
  void takeSingly() {
    leftToTakeSingly = 2L * size;
  }

  private void resize(int next) {
    size = next;
    loggedAtSize = 0;
  }
}
