package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Specs;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.worker.state.WorkerSettings;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Items that find more items. */
class WorkerFindingTest extends WorkerCase {
  /** Returns the items that the item n finds: n items, each with the value n - 1. */
  private static List<Bytes> fewer(Bytes item) {
    int count = Integer.parseInt(item.text());
    return Collections.nCopies(count, Bytes.utf8(Integer.toString(Math.max(0, count - 1))));
  }

  private long open(LedgerSpec spec, List<Bytes> bodies) {
    queue.admin().create();
    send(new LedgerRequest.Open("uid", spec));
    try (ItemPublisher publisher = queue.publisher("uid")) {
      if (spec.chunk() > 0) {
        publisher.publish(WorkItem.from(0, bodies));
      } else {
        WorkItem.from(0, bodies).forEach(publisher::publish);
      }
      publisher.flush();
    }
    long token = ((LedgerReply.Leading) send(new LedgerRequest.Lead("me", LONG_DRAIN))).token();
    send(new LedgerRequest.Filled(token, bodies.size(), "digest"));
    return token;
  }

  @Test
  void theJobEndsWhenAllIsDoneThatWasFound() throws Exception {
    long token = open(Specs.of("p"), List.of(Bytes.utf8("4")));
    send(new LedgerRequest.Seal(token, 1));
    FakeHandler one = FakeHandler.finding(WorkerFindingTest::fewer);
    FakeHandler other = FakeHandler.finding(WorkerFindingTest::fewer);
    Future<ExitCode> first = run(worker(one, 2));
    Future<ExitCode> second =
        run(worker("v", other, 1, server.connect(), WorkerSettings.UNLIMITED));
    assertThat(first.get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(second.get()).isEqualTo(ExitCode.COMPLETE);
    int all = 1 + 4 + 4 * 3 + 4 * 3 * 2 + 4 * 3 * 2;
    assertThat(one.attempts().size() + other.attempts().size()).isEqualTo(all);
    assertThat(server.state().done).hasSize(all);
    assertThat(server.state().found).isEmpty();
    assertThat(queue.size()).isZero();
  }

  @Test
  void anItemOfAChunkFindsOthersToo() throws Exception {
    int size = 8;
    List<Bytes> bodies = Collections.nCopies(size, Bytes.utf8("1"));
    long token = open(Specs.chunksOf(Specs.of("p"), size), bodies);
    send(new LedgerRequest.Seal(token, size));
    FakeHandler handler = FakeHandler.finding(WorkerFindingTest::fewer);
    assertThat(run(worker(handler, 1)).get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(handler.attempts()).hasSize(2 * size);
    assertThat(queue.size()).isZero();
  }

  @Test
  void whatIsFoundWaitsForTheSealAndIsNotFoundAgain() throws Exception {
    long token = open(Specs.of("p"), List.of(Bytes.utf8("2"), Bytes.utf8("0")));
    FakeHandler handler = FakeHandler.finding(WorkerFindingTest::fewer);
    Future<ExitCode> exit = run(worker(handler, 1));
    await().until(() -> server.state().done.contains(1L));
    assertThat(server.state().total).isEqualTo(-1);
    send(new LedgerRequest.Seal(token, 2));
    assertThat(exit.get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(handler.attempts()).hasSize(2 + 2 + 2);
  }

  @Test
  void aWorkerThatStopsBeforeTheSealGivesItsFinderBack() throws Exception {
    long token = open(Specs.of("p"), List.of(Bytes.utf8("1"), Bytes.utf8("0")));
    Worker worker = worker(FakeHandler.finding(WorkerFindingTest::fewer), 1);
    Future<ExitCode> exit = run(worker);
    await().until(() -> server.state().done.contains(1L));
    worker.stop(LONG_DRAIN);
    assertThat(exit.get()).isEqualTo(ExitCode.STOPPED);
    assertThat(server.state().leases).isEmpty();
    assertThat(queue.size()).isEqualTo(1);
    send(new LedgerRequest.Seal(token, 2));
    FakeHandler next = FakeHandler.finding(WorkerFindingTest::fewer);
    assertThat(run(worker(next, 1)).get()).isEqualTo(ExitCode.COMPLETE);
    assertThat(next.attempts().get(0).assignment().attempt()).isEqualTo(1);
  }
}
