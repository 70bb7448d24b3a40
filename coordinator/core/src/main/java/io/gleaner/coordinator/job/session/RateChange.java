package io.gleaner.coordinator.job.session;

import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.Quantities;
import java.util.concurrent.TimeUnit;

/**
 * A user's change of an existing Job's rate limit. The ledger applies the limit, so the change
 * needs neither the Job's list nor its coordinator.
 *
 * @param stepMicros the time between two starts, or 0 for no limit
 */
public record RateChange(long stepMicros) {
  /**
   * The time between two starts that {@code --halt soon} sets. It is so long that no further item
   * starts while the running ones finish.
   */
  public static final long NO_STARTS_MICROS = TimeUnit.DAYS.toMicros(365);

  /** Returns whether a rule keeps the Job from starting items while the running ones finish. */
  public static boolean isHalted(JobSnapshot job) {
    return job.spec().stepMicros() == NO_STARTS_MICROS;
  }

  /** Parses a rate such as 200/s, or {@code none}. Throws a configuration error for other text. */
  public static RateChange parse(String text) {
    try {
      return new RateChange(text.equals("none") ? 0 : Quantities.stepMicros(text));
    } catch (GleanerException e) {
      throw GleanerException.configuration(e.getMessage() + " To lift the limit, write none.");
    }
  }

  /** Stores the rate, or throws a permanent error if the Job will start no more items. */
  public void applyTo(JobSession session) {
    JobSnapshot job = session.summary();
    if (job.ended() || isHalted(job)) {
      throw GleanerException.permanent(
          "Job %s %s, so its rate cannot be changed."
              .formatted(
                  session.job(), job.ended() ? "has ended" : "is stopping because of --halt"));
    }
    session.setRate(stepMicros);
  }

  /** Returns a phrase that follows the Job's name, such as "has no rate limit". */
  public String describe() {
    return stepMicros == 0 ? "has no rate limit" : "is limited to " + Quantities.rate(stepMicros);
  }
}
