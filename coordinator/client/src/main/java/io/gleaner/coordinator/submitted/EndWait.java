package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;

/** Waits for the end of a Job by reading its summary, which needs no connection of its own. */
public final class EndWait {
  private static final ExponentialBackoff PAUSES =
      new ExponentialBackoff(Duration.ofMillis(10), Duration.ofMillis(250));

  private EndWait() {}

  /**
   * Returns once the Job's end is durable and no item runs. Throws if the Job is gone, or the
   * session is stopped.
   */
  public static JobSnapshot await(JobSession session) {
    for (int looks = 1; ; looks = Math.min(looks + 1, Short.MAX_VALUE)) {
      JobSnapshot job = session.summary();
      if (job.submission().isPresent() && job.told()) {
        // A worker has acted on this end, which it does only after a barrier.
        return job;
      }
      if (job.view().isOver() || (!job.ended() && Chore.isPastDeadline(job))) {
        // Unlike a summary, a request makes the ledger notice its deadline and a restart of Redis.
        job =
            session.durably(() -> {
              session.checkDeadline();
              return session.summary();
            });
      }
      if (job.view().isOver()) {
        return job;
      }
      session.calls().retry().stopToken().goOnOrThrow(PAUSES.after(looks));
    }
  }
}
