package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.state.WorkerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Workers that get many items in one message. */
class WorkerChunkTest extends WorkerCase {
  private static final int SIZE = 8;
  private static final LedgerSpec SPEC =
      new LedgerSpec("p", 15_000, new RetryPolicy(2, 0, 0), -1, -1, -1, -1, false, SIZE, 0);

  private void openInChunks(int chunks) {
    queue.admin().create();
    send(new LedgerRequest.Open("uid", SPEC));
    long token = ((LedgerReply.Leading) send(new LedgerRequest.Lead("me", LONG_DRAIN))).token();
    List<Bytes> bodies = bodies(chunks * SIZE);
    try (ItemPublisher publisher = queue.publisher("uid")) {
      for (int chunk = 0; chunk < chunks; chunk++) {
        List<WorkItem> items = new ArrayList<>();
        for (int i = chunk * SIZE; i < (chunk + 1) * SIZE; i++) {
          items.add(new WorkItem(i, bodies.get(i)));
        }
        publisher.publish(items);
      }
    }
    send(new LedgerRequest.Filled(token, bodies.size(), "digest"));
    send(new LedgerRequest.Seal(token, bodies.size()));
  }

  @Test
  void eachItemOfAChunkIsRunOnce() throws Exception {
    openInChunks(100);
    FakeHandler handler = FakeHandler.quick();
    assertThat(run(worker(handler, 2)).get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(handler.attempts())
        .extracting(attempt -> attempt.assignment().workItem().toString())
        .hasSize(100 * SIZE)
        .doesNotHaveDuplicates();
    assertThat(server.state().results).hasSize(100 * SIZE);
    assertThat(server.state().grants).isEmpty();
    assertThat(queue.size()).isZero();
  }

  @Test
  void theItemsOfAChunkRunAtTheSameTimeUnderItsLease() throws Exception {
    openInChunks(1);
    FakeHandler handler = FakeHandler.patient();
    Future<ExitCode> exit = run(worker(handler, SIZE));
    await().until(() -> handler.attempts().size() == SIZE);
    assertThat(handler.attempts().stream().map(it -> it.assignment().token()).distinct())
        .hasSize(1);
    handler.attempts().forEach(FakeHandler.Attempt::done);
    assertThat(exit.get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(server.state().results).hasSize(SIZE);
  }

  @Test
  void aSlowItemHoldsUpNobody() throws Exception {
    openInChunks(2);
    FakeHandler stuck = FakeHandler.patientWith(3);
    Future<ExitCode> first = run(worker(stuck, 1));
    await().until(() -> !stuck.attemptsOf(3).isEmpty());
    FakeHandler other = FakeHandler.quick();
    Future<ExitCode> second =
        run(worker("v", other, 1, server.connect(), WorkerSettings.UNLIMITED));
    await().until(() -> server.state().done.size() == 2 * SIZE - 1);
    assertThat(server.state().leases).containsOnlyKeys(3L);
    stuck.attemptsOf(3).get(0).done();
    assertThat(first.get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(second.get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(stuck.attempts().size() + other.attempts().size()).isEqualTo(2 * SIZE);
  }

  @Test
  void anItemThatFailsIsTriedAgainAlone() throws Exception {
    openInChunks(2);
    FakeHandler handler = FakeHandler.patientWith(3);
    Future<ExitCode> exit = run(worker(handler, 1));
    await().until(() -> !handler.attemptsOf(3).isEmpty());
    handler.attemptsOf(3).get(0).failed();
    await().until(() -> handler.attemptsOf(3).size() == 2);
    assertThat(handler.attemptsOf(3).get(1).assignment().attempt()).isEqualTo(2);
    handler.attemptsOf(3).get(1).done();
    assertThat(exit.get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(handler.attempts()).hasSize(2 * SIZE + 1);
  }

  @Test
  void askedToStopAWorkerFinishesItsItemAndLeavesTheRestToOthers() throws Exception {
    openInChunks(2);
    FakeHandler handler = FakeHandler.patientWith(3);
    Worker worker = worker(handler, 1);
    Future<ExitCode> exit = run(worker);
    await().until(() -> !handler.attemptsOf(3).isEmpty());
    worker.stop(LONG_DRAIN);
    await().until(() -> server.state().done.size() == 3);
    handler.attemptsOf(3).get(0).done();
    assertThat(exit.get()).isEqualTo(ExitCode.STOPPED);
    assertThat(server.state().done).containsExactly(0L, 1L, 2L, 3L);
    assertThat(server.state().grants).isEmpty();
    FakeHandler next = FakeHandler.quick();
    Future<ExitCode> end = run(worker("v", next, 1, server.connect(), WorkerSettings.UNLIMITED));
    assertThat(end.get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(next.attempts()).hasSize(2 * SIZE - 4);
  }

  /** A chunk's results are stored as one value, which must be small enough for the collector. */
  @Test
  void aChunkEndsWithTheItemThatMakesItsOutputLarge() throws Exception {
    openInChunks(1);
    FakeHandler handler = FakeHandler.answering(Bytes.wrap(new byte[1 << 20]));
    assertThat(run(worker(handler, 1)).get()).isEqualTo(ExitCode.COMPLETE);
    long chunk = handler.attempts().get(0).assignment().token();
    assertThat(handler.attempts())
        .hasSize(SIZE)
        .filteredOn(attempt -> attempt.assignment().token() == chunk)
        .hasSize(4);
  }

  @Test
  void onceNoneIsToBeStartedAChunkStartsNoneEither() {
    openInChunks(1);
    FakeHandler handler = FakeHandler.patientWith(3);
    Worker worker = worker(handler, 1);
    var _ = run(worker);
    await().until(() -> !handler.attemptsOf(3).isEmpty());
    worker.stopStartingHandlers();
    handler.attemptsOf(3).get(0).done();
    assertThat(handler.attempts()).hasSize(4);
  }

  @Test
  void aWorkerWithAShareTakesNoMoreThanThat() throws Exception {
    openInChunks(2);
    FakeHandler handler = FakeHandler.quick();
    assertThat(run(worker("w", handler, 1, server.connect(), 5)).get()).isEqualTo(ExitCode.STOPPED);
    assertThat(server.state().done).hasSize(5);
  }
}
