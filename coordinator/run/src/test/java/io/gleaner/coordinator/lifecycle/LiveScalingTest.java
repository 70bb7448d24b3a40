package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.launch.ProcessLauncher;
import io.gleaner.coordinator.launch.ReconciledPool;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ScaleMessage;
import io.gleaner.ledger.WorkerInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A run of two workers with two slots each, in which a single failed worker fails the Job. */
@Timeout(60)
class LiveScalingTest {
  private final MemoryServers servers = new MemoryServers();
  private final JobSession user = servers.open("test");
  private final JobSession session = servers.attach("run");
  private final ScaleClient client = ScaleClient.of(user);
  private final StopSignal stop = new StopSignal();
  private final List<String> notices = new CopyOnWriteArrayList<>();
  private final List<FakeWorker> workers = new CopyOnWriteArrayList<>();
  private final List<Map<String, Integer>> told = new CopyOnWriteArrayList<>();
  private final PollingLoop runner =
      new PollingLoop(session, stop, (job, total) -> {}, Notices.to(notices::add));
  private final FutureTask<Boolean> run = new FutureTask<>(this::run, true);

  @TempDir private Path logs;

  @BeforeEach
  void start() {
    LiveScaling scaling = new LiveScaling();
    session.calls().subscribe(scaling);
    runner.scaledBy(scaling).ready();
    user.calls()
        .subscribe(
            new Ledger.Hints() {
              @Override
              public void scaling(ScaleMessage message) {
                if (message instanceof ScaleMessage.Slots slots) {
                  told.add(slots.byWorker());
                }
              }
            });
    new Thread(run).start();
    await().until(() -> workers.size() == 2);
    for (FakeWorker worker : workers) {
      user.calls()
          .send(
              new LedgerRequest.Register(
                  new WorkerInfo(worker.id, "host", 1, "working", 0, 2, 2, new TreeMap<>())));
    }
  }

  @AfterEach
  void stop() throws ExecutionException, InterruptedException {
    stop.request();
    run.get();
  }

  @Test
  void scalingUpFillsTheLastWorkerAndThenStartsAnother() {
    assertThat(client.scale(6)).isEqualTo("6 items at once");

    await().until(() -> workers.size() == 3 && !told.isEmpty());
    assertThat(told.get(0)).isEqualTo(Map.of(workers.get(0).id, 2, workers.get(1).id, 3));
    assertThat(notices).containsExactly("scaled to 6 items at once.");
  }

  @Test
  void aSurplusWorkerIsToldUntilItHearsAndLeavesWithoutBeingStoppedOrReplaced() {
    FakeWorker surplus = workers.get(1);

    assertThat(client.scale(2)).isEqualTo("2 items at once");

    await().until(() -> told.contains(Map.of(surplus.id, 0)));
    assertThat(surplus.stopRequest).isNotDone();
    surplus.end.complete(ExitCode.STOPPED.code());
    await().until(() -> user.summary().workers().size() == 1);
    assertThat(client.scale(1)).isEqualTo("1 item at once");
    assertThat(workers).hasSize(2);
    assertThat(user.summary().ended()).isFalse();
    assertThat(notices).containsExactly("scaled to 2 items at once.", "scaled to 1 item at once.");
  }

  @Test
  void aWorkerThatLeavesJustAsItIsNeededAgainIsReplaced() {
    client.scale(2);
    client.scale(4);

    workers.get(1).end.complete(ExitCode.STOPPED.code());

    await().until(() -> workers.size() == 3);
    assertThat(workers.get(2).position).isEqualTo("1");
    assertThat(notices).hasSize(2);
  }

  @Test
  void aNumberOutOfRangeIsRefused() {
    assertThatThrownBy(() -> client.scale(10_001))
        .hasMessage("The parallelism must be between 1 and 10000, not 10001.");
  }

  private void run() {
    StartedWorker.Starter starter =
        (id, order, log) -> {
          FakeWorker worker = new FakeWorker(id, order);
          var _ = worker.stopRequest.thenRun(() -> worker.end.complete(ExitCode.STOPPED.code()));
          workers.add(worker);
          return worker;
        };
    try (ReconciledPool pool =
        new ReconciledPool(
            new ProcessLauncher(starter, logs, Duration.ZERO, runner.listener()),
            FakeWorker::order,
            new SlotPlan(2, 4, false, 3),
            0,
            Notices.to(notices::add))) {
      runner.watch(pool);
    }
  }
}
