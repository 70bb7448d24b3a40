package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import io.gleaner.worker.handler.FailedItem;
import io.gleaner.worker.state.WorkerEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FinalFailuresTest {
  @Test
  void anItemWhoseLastAttemptWasLostIsReportedButACancelledOneIsNot() {
    List<Claim> claims =
        List.of(
            new Claim(0, 0, Bytes.utf8("cancelled"), false),
            new Claim(1, 0, Bytes.utf8("lost"), false));
    List<ClaimOutcome> answers =
        List.of(
            new ClaimOutcome.OutOfAttempts(/* cancelled= */ true),
            new ClaimOutcome.OutOfAttempts(/* cancelled= */ false));
    List<FailedItem> failed = new ArrayList<>();

    new FinalFailures("job", ItemNames.WITHOUT_KEY, failed::add)
        .announce(
            new WorkerEvent.Answered(
                new LedgerRequest.Exchange("worker", List.of(), claims),
                new LedgerReply.Exchanged(
                    List.of(), answers, new JobView(Phase.ACTIVE, "", false, false, 1)),
                0));

    assertThat(failed).extracting(FailedItem::describe).containsExactly("item 2 \"lost\"");
  }
}
