package io.gleaner.worker.runtime;

import static io.gleaner.worker.runtime.OnRealServers.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.RealBroker;
import io.gleaner.worker.state.WorkerSize;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers of different sizes share a Job without a coordinator, on each real queue. */
@Timeout(120)
class SizedWorkersServersIT {
  private static final int ITEMS = 40;
  private static final List<Long> LARGE = List.of(0L, 10L, 20L);

  @ParameterizedTest(name = "embedded queue: {0}")
  @ValueSource(booleans = {true, false})
  void theLargeItemsOfADeadWorkerWaitForAnotherLargeOne(boolean embedded) throws Exception {
    String name = "sized-" + Long.toHexString(System.nanoTime());
    try (InstalledRedis redis = InstalledRedis.start();
        RealJob job = new RealJob(name, embedded ? null : RealBroker.uri(), redis.uri(), false)) {
      job.fill(ITEMS);
      job.seal();
      FakeHandler stuck = FakeHandler.patient();
      Future<ExitCode> doomed = work(job, "doomed", 4, stuck);
      until(() -> stuck.attempts().size() == 1 && job.admin().depth().items() == 0);

      // The first worker has every delivery, so this one gets its items only from the backlog.
      Future<ExitCode> small = work(job, "small", 2, FakeHandler.quick());
      until(() -> job.results().size() == ITEMS - LARGE.size());
      // An interrupted worker closes its queue connection and tells the ledger nothing.
      doomed.cancel(true);
      FakeHandler successor = FakeHandler.quick();

      assertThat(work(job, "large", 4, successor).get()).isEqualTo(ExitCode.COMPLETE);
      assertThat(small.get()).isEqualTo(ExitCode.COMPLETE);
      assertThat(stuck.attempts()).hasSize(1);
      assertThat(successor.attempts())
          .extracting(attempt -> attempt.assignment().index())
          .containsExactlyInAnyOrderElementsOf(LARGE);
      assertThat(job.results())
          .hasSize(ITEMS)
          .filteredOn(result -> result.attempt() == 2)
          .extracting(ItemResult::index)
          .containsExactly(0L);
    }
  }

  private static Future<ExitCode> work(RealJob job, String id, int cpus, FakeHandler handler) {
    WorkerSize size =
        new WorkerSize(
            cpus(cpus),
            Size.NONE,
            item -> new Needs(cpus(LARGE.contains(item.index()) ? 4 : 1), 0));
    return job.work(id, cpus, handler, worker -> worker.size(size));
  }

  private static Size cpus(int count) {
    return new Size(1_000L * count, 0, 0);
  }
}
