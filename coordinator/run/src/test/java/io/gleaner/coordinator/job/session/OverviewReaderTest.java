package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.plan.KeptItems;
import io.gleaner.coordinator.standstill.FactReader;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.statistics.FailedItems.FailedItem;
import io.gleaner.coordinator.watch.statistics.JobHistory;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.WorkerInfo;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class OverviewReaderTest {
  private final MemoryServers stage = new MemoryServers();

  @Test
  void itShowsWhoHasWhatInHandAndWhatFailed() {
    try (JobSession session = stage.open("here");
        LedgerCalls worker = stage.connect()) {
      stage.filler(session, MemoryServers.input(3)).fill(true);
      OverviewReader watch =
          new OverviewReader(
              session,
              OptionalLong::empty,
              () -> new JobHistory(ItemNames.WITHOUT_KEY, KeptItems.none()),
              new JobFiles(new StateFolder(session.job(), Path.of("absent")), session.uid()),
              new StandstillWatch(
                  new FactReader(session.calls(), () -> new QueueState.NotRead(), job -> ""),
                  Notices.NONE));
      worker.send(
          new LedgerRequest.Register(
              new WorkerInfo("a", "host", 1, "running", 0, 1, 1, Collections.emptySortedMap())));
      Grant first = claim(worker, 0);
      stage.server.advance(2_000);
      JobOverview running = watch.look();
      assertThat(running.counts().total()).hasValue(3);
      assertThat(running.workers().get(0).items().get(0).millis()).isEqualTo(2_000);
      assertThat(running.failed().items()).isEmpty();
      fail(worker, first);
      JobOverview failed = watch.look();
      assertThat(failed.workers().get(0).items()).isEmpty();
      assertThat(failed.failed().items())
          .extracting(FailedItem::index, FailedItem::lastLine)
          .containsExactly(tuple(0L, "no such file"));
      session.asLeader(token -> new LedgerRequest.Retry(token, List.of()));
      assertThat(watch.look().failed().items()).isEmpty();
    }
  }

  private static Grant claim(LedgerCalls worker, long index) {
    Exchanged reply =
        (Exchanged)
            worker.send(
                new LedgerRequest.Exchange(
                    "a", List.of(), List.of(new Claim(index, 0, null, false))));
    return new Grant(index, ((Granted) reply.claims().get(0)).token());
  }

  private static void fail(LedgerCalls worker, Grant grant) {
    AttemptOutcome outcome =
        new AttemptOutcome(
            AttemptOutcome.Kind.FAILED_FOR_GOOD,
            2,
            Bytes.EMPTY,
            "exited with 2",
            "trying\nno such file\n",
            1_700_000_000_000L,
            2_000,
            List.of(),
            OutputFile.NONE);
    Commit commit = new Commit(grant, 1, Bytes.utf8("item"), outcome, 0);
    worker.send(new LedgerRequest.Exchange("a", List.of(commit), List.of()));
  }
}
