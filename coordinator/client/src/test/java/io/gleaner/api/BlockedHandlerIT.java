package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.submitted.JobRemoval;
import io.gleaner.item.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs a client's worker whose handler ignores its interrupt. */
class BlockedHandlerIT extends ClientFixture {
  private final Semaphore unblocked = new Semaphore(0);
  private final List<String> announced = new CopyOnWriteArrayList<>();
  private final WorkerBuilder blocking =
      worker(client)
          .grace(Duration.ofMillis(100))
          .listener(
              new WorkerListener() {
                @Override
                public void jobStandsStill(String job, Standstill standstill) {
                  announced.add(job + " " + standstill.cause());
                }
              })
          .handler((context, item) -> {
            if (item.text().equals("blocks") && context.attempt() == 1) {
              unblocked.acquireUninterruptibly();
            }
            return Bytes.EMPTY;
          });

  @AfterEach
  void unblock() {
    unblocked.release();
  }

  @Test
  void aHandlerBeyondItsTimeoutIsAStandstillUntilItReturns() throws Exception {
    RunningWorker worker = blocking.itemTimeout(Duration.ofMillis(500)).start();
    Job job = client.job(name).items(List.of("blocks")).lease(SHORT_LEASE).submit();

    await(() -> !announced.isEmpty() && job.standstill().isPresent());
    for (Standstill found :
        List.of(worker.state().standstills().get(name), job.standstill().orElseThrow())) {
      assertThat(found.cause()).isEqualTo("WorkerError");
      assertThat(found.message()).contains("timed out", "BlockedHandlerIT");
    }

    unblocked.release();
    assertThat(job.await().succeeded()).isEqualTo(1);
    await(() -> worker.state().standstills().isEmpty());
    assertThat(announced).containsExactly(name + " WorkerError");
  }

  @Test
  void slotsThatAreStuckOnADeletedJobDoNotHideThatTheNextHasNoWorker() throws Exception {
    RunningWorker worker = blocking.start();
    client.job(name).items(List.of("blocks")).lease(SHORT_LEASE).submit();
    await(unblocked::hasQueuedThreads);
    var deleted = stored(name);
    try (var ledger = ledgerOf(deleted)) {
      new JobRemoval(client.servers(), ledger, deleted).delete(/* waits= */ false, () -> {});
    }
    await(() -> worker.state().standstills().containsKey(name));

    Job next = client.job(prefix + "next").items(ids(1)).submit();
    // The worker looks at Jobs in order, so it has then had its chance to note a place in line.
    client.job(prefix + "last").items(ids(1)).submit().cancel();
    await(() -> stored(prefix + "last").told());

    assertThat(next.standstill()).map(Standstill::cause).hasValue("NoWorker");
    unblocked.release();
    assertThat(next.await().succeeded()).isEqualTo(1);
  }
}
