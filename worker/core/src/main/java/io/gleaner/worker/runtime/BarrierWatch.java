package io.gleaner.worker.runtime;

/**
 * Decides when failed barriers are an error that the worker reports. A single failure is none,
 * because the first barrier after each reconnection fails. Times are in milliseconds, and only the
 * worker's thread may use this class.
 */
final class BarrierWatch {
  /** Barriers must have failed for this long, and a longer gap between them ends the error. */
  private static final long LASTING_MILLIS = 5_000;

  private String lastFailure = "";
  private boolean pending;
  private long firstBegunAt;
  private long failedAt;

  void begun(long now) {
    if (!isFailing(now)) {
      lastFailure = "";
      firstBegunAt = now;
    }
    pending = true;
  }

  void passed() {
    pending = false;
    lastFailure = "";
  }

  void failed(String why, long now) {
    pending = false;
    lastFailure = why;
    failedAt = now;
  }

  /** Returns why no barrier passes, or an empty text. */
  String error(long now) {
    return isFailing(now) && now - firstBegunAt >= LASTING_MILLIS ? lastFailure : "";
  }

  private boolean isFailing(long now) {
    return !lastFailure.isEmpty() && (pending || now - failedAt < LASTING_MILLIS);
  }
}
