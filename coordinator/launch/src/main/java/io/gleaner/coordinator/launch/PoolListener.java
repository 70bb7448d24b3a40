package io.gleaner.coordinator.launch;

import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;

/**
 * Receives a backend's reports about its workers. Calls come from the backend's threads, and are in
 * order for each worker. Implementations must return quickly and must not call the backend.
 */
public interface PoolListener {
  /** Returns how advice for the run's user is worded. */
  default FrontEnd frontEnd() {
    return FrontEnd.RUN;
  }

  /**
   * Reports that a new worker runs where it may be stopped or lost through no fault of its items.
   * The attempts that it releases, or whose leases expire, are then refunded.
   *
   * @param reason the error to record for such an attempt, such as "its host was lost"
   */
  default void mayVanish(String workerId, String reason) {}

  /**
   * Reports that a worker has exited, and that all commands it had started are gone too. Only this
   * report and {@link #gone} allow the worker's leases to be revoked early. It is the last report
   * about the worker.
   *
   * @param exitCode the worker's exit code, or 128 + n after signal n
   */
  void exited(String workerId, int exitCode);

  /**
   * Reports, in place of {@link #exited}, that the platform has killed a worker and its commands
   * because they used too much memory.
   */
  default void ranOutOfMemory(String workerId, int exitCode) {
    exited(workerId, exitCode);
  }

  /**
   * Reports that the backend can no longer see a worker. The worker may still be running, so its
   * leases must expire by themselves, unless {@link #gone} follows. If the backend finds the worker
   * again, its reports continue.
   *
   * @param reason a clause for the user, such as "its pod is gone"
   */
  void contactLost(String workerId, String reason);

  /**
   * Reports proof that a worker and its commands have died through no fault of its items, which are
   * then freed and refunded. The pool is not asked to settle the worker, which may be one of an
   * earlier run.
   *
   * @param reason the error to record for its attempts, such as "its host was restarted"
   */
  default void gone(String workerId, String reason) {}

  /**
   * Reports a line of a worker's standard error, without its newline. The backend's own notices
   * have an empty worker id.
   */
  void line(String workerId, String line);

  /** Reports a routine step of the backend, which a quiet run leaves out. */
  default void remark(String sentence) {
    line("", sentence);
  }

  /** Returns the receiver of the backend's own sentences. */
  default Notices notices() {
    return Notices.to(sentence -> line("", sentence), this::remark);
  }
}
