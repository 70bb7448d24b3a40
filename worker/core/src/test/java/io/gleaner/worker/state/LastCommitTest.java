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

/**
 * The ledger announces the Job's end to all workers, including the one that sent the last commit.
 * If the announcement arrives before the reply, that worker's heartbeat lists a grant that the
 * commit has already returned.
 */
class LastCommitTest extends MachineCase {
  private static final JobView QUIET = new JobView(Phase.COMPLETE, "", true, false, 1);
  private static final JobView BUSY = new JobView(Phase.COMPLETE, "", false, false, 1);

  @Test
  void aGrantThatAHeartbeatListedTooLateIsTakenBackAtOnce() {
    register();
    step(delivered(0, 1));
    answer(exchange(), granted(7));
    step(ended(0, 7, 1_000_000));
    LedgerRequest.Exchange last = exchange();

    step(new WorkerEvent.JobChanged());
    LedgerRequest.Renew late = only(LedgerRequest.Renew.class);
    assertThat(late.held()).extracting(LedgerRequest.Held::grant).containsExactly(new Grant(0, 7));
    answer(
        last, new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), QUIET));
    assertThat(sent(LedgerRequest.Renew.class)).isEmpty();

    answer(late, renewed(List.of(false), List.of(), BUSY));
    LedgerRequest.Renew next = only(LedgerRequest.Renew.class);
    assertThat(next.held()).isEmpty();
    assertThat(next.complete()).isTrue();

    answer(next, renewed(List.of(), List.of(), BUSY));
    assertThat(sent(LedgerRequest.Renew.class)).as("another is waited for").isEmpty();
  }
}
