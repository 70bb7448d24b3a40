package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.JobName;

/**
 * A Job as it was when a client submitted or found it.
 *
 * @param parameters the JSON that was submitted with it, or no bytes
 */
public record KnownJob(JobName name, LedgerSpec spec, LedgerReply.Opened opened, Bytes parameters) {
  /** Describes a Job that has been read. */
  public KnownJob(JobSnapshot job, Bytes parameters) {
    this(new JobName(job.job()), job.spec(), JobSession.opened(job), parameters);
  }

  public String uid() {
    return opened.uid();
  }
}
