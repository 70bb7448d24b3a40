package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.plan.KeptItems;
import io.gleaner.coordinator.standstill.FactReader;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.watch.page.FailureIndex;
import io.gleaner.coordinator.watch.page.FailureIndex.Matching;
import io.gleaner.coordinator.watch.page.FailureIndex.OfCause;
import io.gleaner.coordinator.watch.page.FailureRow;
import io.gleaner.coordinator.watch.page.JobSpeed;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.statistics.FailedItems.Cause;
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
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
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
      OverviewReader watch = watch(session, worker);
      Grant first = claim(worker, 0);
      stage.server.advance(2_000);
      JobOverview running = watch.look();
      assertThat(running.counts().total()).hasValue(3);
      assertThat(running.workers().get(0).items().get(0).millis()).isEqualTo(2_000);
      assertThat(running.failed().causes()).isEmpty();
      fail(worker, first, "no such file");
      JobOverview failed = watch.look();
      assertThat(failed.workers().get(0).items()).isEmpty();
      assertThat(failed.failed().causes())
          .extracting(Cause::first, Cause::heading)
          .containsExactly(tuple(0L, "exited with 2: no such file"));
      session.asLeader(token -> new LedgerRequest.Retry(token, List.of()));
      assertThat(watch.look().failed().causes()).isEmpty();
    }
  }

  @Test
  void everyFailureIsCountedPagedFoundAndRetriedByItsCause() {
    try (JobSession session = stage.open("here");
        LedgerCalls worker = stage.connect()) {
      stage.filler(session, MemoryServers.input(701)).fill(true);
      OverviewReader watch = watch(session, worker);
      for (int i = 0; i < 700; i++) {
        fail(worker, claim(worker, i), i % 2 == 0 ? "disk full" : "no price for order-" + (i + 1));
      }
      FailureIndex failures = watch.failures();

      assertThat(watch.lookAtAll().failed().causes())
          .extracting(Cause::first, Cause::count, Cause::heading)
          .containsExactly(
              tuple(0L, 350, "exited with 2: disk full"),
              tuple(1L, 350, "exited with 2: no price for {}"));
      assertThat(numbers(failures.page(new OfCause(1, ""), 347, 25)))
          .containsExactly(696L, 698L, 700L);
      assertThat(numbers(failures.page(new Matching("ORDER-650"), 0, 25))).containsExactly(650L);
      assertThat(numbers(failures.page(new Matching("70"), 0, 3))).containsExactly(70L, 170L, 270L);

      assertThatThrownBy(() -> failures.retry(new OfCause(0, "another heading"), _ -> "retried"))
          .hasMessageContaining("nothing was retried");
      failures.retry(
          new OfCause(0, "exited with 2: disk full"), indexes -> session.retry(indexes).toString());
      assertThat(watch.lookAtAll().failed().causes()).extracting(Cause::first).containsExactly(1L);
    }
  }

  @Test
  void aSuspensionDoesNotCountTowardsTheSpeed() {
    try (JobSession session = stage.open("here");
        LedgerCalls worker = stage.connect()) {
      stage.filler(session, MemoryServers.input(20)).fill(true);
      watch(session, worker);
      JobSpeed speed = new JobSpeed();
      OptionalDouble perSecond = OptionalDouble.empty();
      for (int second = 0, next = 0; second < 430; second++) {
        boolean isSuspended = second >= 5 && second < 425;
        session.suspend(isSuspended);
        if (!isSuspended) {
          fail(worker, claim(worker, next++), "");
        }
        perSecond = speed.update(second * 1_000L, session.summary(), Optional.empty());
      }
      assertThat(perSecond).hasValue(1);
    }
  }

  private static List<Long> numbers(FailureIndex.Page page) {
    return page.items().stream().map(FailureRow::number).toList();
  }

  /** Registers the worker, and returns a reader of the Job. */
  private static OverviewReader watch(JobSession session, LedgerCalls worker) {
    worker.send(
        new LedgerRequest.Register(
            new WorkerInfo("a", "host", 1, "running", 0, 1, 1, Collections.emptySortedMap())));
    return new OverviewReader(
        session,
        OptionalLong::empty,
        () -> new JobHistory(ItemNames.WITHOUT_KEY, KeptItems.none()),
        new JobFiles(new StateFolder(session.job(), Path.of("absent")), session.uid()),
        new StandstillWatch(
            new FactReader(session.calls(), () -> new QueueState.NotRead(), job -> ""),
            Notices.NONE));
  }

  private static Grant claim(LedgerCalls worker, long index) {
    Exchanged reply =
        (Exchanged)
            worker.send(
                new LedgerRequest.Exchange(
                    "a", List.of(), List.of(new Claim(index, 0, null, false))));
    return new Grant(index, ((Granted) reply.claims().get(0)).token());
  }

  private static void fail(LedgerCalls worker, Grant grant, String lastLine) {
    AttemptOutcome outcome =
        new AttemptOutcome(
            AttemptOutcome.Kind.FAILED_FOR_GOOD,
            2,
            Bytes.EMPTY,
            "exited with 2",
            "trying\n" + lastLine + "\n",
            1_700_000_000_000L,
            2_000,
            List.of(),
            OutputFile.NONE);
    Commit commit = new Commit(grant, 1, Bytes.utf8("order-" + (grant.index() + 1)), outcome, 0);
    worker.send(new LedgerRequest.Exchange("a", List.of(commit), List.of()));
  }
}
