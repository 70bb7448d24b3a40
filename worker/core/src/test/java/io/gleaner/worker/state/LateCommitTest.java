package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The Job fails while a commit is on its way. */
class LateCommitTest extends MachineCase {
  @Test
  void itsLeaseIsReleasedSoThatARetryNeedNotWaitForIt() {
    register();
    step(delivered(0, 1));
    answer(exchange(), granted(7));
    step(ended(0, 7, 1_000_000));

    JobView failed = new JobView(Phase.FAILED, JobView.CANCELLED, true, false, 1);
    answer(
        exchange(),
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Refused()), List.of(), failed));

    assertThat(sent(LedgerRequest.Release.class))
        .flatExtracting(LedgerRequest.Release::grants)
        .containsExactly(new Grant(0, 7));
  }
}
