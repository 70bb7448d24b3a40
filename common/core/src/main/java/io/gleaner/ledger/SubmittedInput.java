package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import java.util.Optional;

/**
 * What the ledger remembers of the input of a submitted Job.
 *
 * @param parameters the JSON that the submitter has stored with the Job, or no bytes
 * @param fingerprint identifies the list in any order. It is empty until the Job is sealed, and in
 *     a Job of 0.7.0.
 */
public record SubmittedInput(String uid, Bytes parameters, String fingerprint) {
  /** Returns a Job's parameters, or nothing if it is gone. It asks only if the Job has any. */
  public static Optional<Bytes> parametersOf(JobSnapshot job, LedgerReading ledger) {
    return LedgerParameters.of(job.spec()).hasUserParameters()
        ? ledger.submittedInput().filter(it -> it.uid.equals(job.uid())).map(it -> it.parameters)
        : Optional.of(Bytes.EMPTY);
  }

  /** Leaves the parameters out, because they must not reach a log. */
  @Override
  public String toString() {
    return "the input of " + uid;
  }
}
