package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ScaleMessage;
import io.gleaner.ledger.Specs;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** A worker whose run changes its number of slots. */
class WorkerScalingTest extends WorkerCase {
  private final FakeHandler handler = FakeHandler.patient();

  @Test
  void itStartsMoreItemsWhenItGetsMoreSlots() {
    var _ = start(worker(handler, 1), 1);

    resize("another", 2);
    resize("w", 3);

    await().until(() -> handler.attempts().size() == 3);
    assertThat(handler.attempts())
        .extracting(it -> it.assignment().slot())
        .containsExactly(1, 2, 3);
  }

  @Test
  void itGrowsOnlyAsFarAsItsMachineAllows() {
    Worker worker = worker(handler, 1);
    worker.limitSlots(wanted -> 2);
    var _ = start(worker, 1);

    resize("w", 5);

    await().until(() -> handler.attempts().size() == 2 && reportedSlots() == 2);
  }

  @Test
  void withFewerSlotsItsItemsFinishAndTheLowestSlotRemains() {
    var _ = start(worker(handler, 3), 3);

    resize("w", 1);
    handler.attempts().get(0).done();
    handler.attempts().get(1).done();
    await().until(() -> server.state().done.size() == 2);
    assertThat(handler.attempts()).hasSize(3).noneMatch(FakeHandler.Attempt::stopped);

    handler.attempts().get(2).done();
    await().until(() -> handler.attempts().size() == 4);
    assertThat(handler.attempts().get(3).assignment().slot()).isEqualTo(1);
  }

  @Test
  void withoutSlotsItFinishesItsItemsAndLeaves() throws Exception {
    Future<ExitCode> end = start(worker(handler, 2), 2);

    resize("w", 0);
    handler.attempts().forEach(FakeHandler.Attempt::done);

    assertThat(end.get()).isEqualTo(ExitCode.STOPPED);
    assertThat(handler.attempts()).hasSize(2).noneMatch(FakeHandler.Attempt::stopped);
    assertThat(server.state().done).hasSize(2);
    assertThat(queue.size()).isEqualTo(7);
  }

  @Test
  void itStaysIfItGetsSlotsAgainBeforeItsItemsHaveFinished() {
    Future<ExitCode> end = start(worker(handler, 1), 1);

    resize("w", 0);
    resize("w", 2);

    await().until(() -> handler.attempts().size() == 2);
    assertThat(end).isNotDone();
  }

  private Future<ExitCode> start(Worker worker, int running) {
    open(Specs.of("p"), 9);
    Future<ExitCode> end = run(worker);
    await().until(() -> handler.attempts().size() == running);
    return end;
  }

  private void resize(String worker, int slots) {
    send(new LedgerRequest.Announce(0, new ScaleMessage.Slots(Map.of(worker, slots))));
  }

  private int reportedSlots() {
    return server.connect().summary().orElseThrow().workers().get(0).info().slots();
  }
}
