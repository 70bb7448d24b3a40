package io.gleaner.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gleaner.item.ItemNames;
import java.util.List;
import org.junit.jupiter.api.Test;

class PauseReportTest {
  @Test
  void aReaderCanTellAnItemsOwnWaitFromAPauseOfTheJob() {
    Ledger ledger = new MemoryLedgerServer().connect();
    LedgerFixture.ask(ledger, new LedgerRequest.Open("uid", Specs.of("")));
    ByteStreams streams = ledger.streams();
    Commit failed = Samples.failed(new Grant(7, 1), 1, AttemptOutcome.Kind.IGNORED);
    Commit commit = new Commit(failed.grant(), 1, failed.item(), failed.outcome(), 0, 5_000);
    for (CommitOutcome answer :
        List.of(new CommitOutcome.RetryAfter(1_000), new CommitOutcome.WaitsAlone(9_000))) {
      PauseReport.of(commit, answer, ItemNames.WITHOUT_KEY)
          .sendTo(streams)
          .toCompletableFuture()
          .join();
    }

    assertThat(PauseReport.parse(PauseReport.read(streams, 0).toCompletableFuture().join()))
        .extracting(PauseReport::index, PauseReport::millis, PauseReport::solo)
        .containsExactly(tuple(7L, 5_000L, false), tuple(7L, 9_000L, true));
  }
}
