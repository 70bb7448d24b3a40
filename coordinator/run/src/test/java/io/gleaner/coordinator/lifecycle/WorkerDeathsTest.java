package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.launch.ProcessLauncher;
import io.gleaner.coordinator.launch.ReconciledPool;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Samples;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A run of two workers that die, with a back-off limit of 1. */
@Timeout(60)
class WorkerDeathsTest {
  /** Shorter than the first back-off. */
  private static final Duration AT_ONCE = Duration.ofSeconds(9);

  private final MemoryServers servers = new MemoryServers();
  private final JobSession session = servers.open("test");
  private final StopSignal stop = new StopSignal();
  private final List<String> notices = new CopyOnWriteArrayList<>();
  private final List<FakeWorker> workers = new CopyOnWriteArrayList<>();
  private final PollingLoop runner =
      new PollingLoop(servers.attach("run"), stop, (job, total) -> {}, Notices.to(notices::add));
  private final FutureTask<Boolean> run = new FutureTask<>(this::run, true);
  @TempDir private Path logs;

  @BeforeEach
  void start() {
    new Thread(run).start();
    runner.ready();
    await().until(() -> workers.size() == 2);
  }

  @AfterEach
  void stop() throws ExecutionException, InterruptedException {
    stop.request();
    run.get();
  }

  @Test
  void deathsThatItemsExplainAreReportedAndCostNothing() {
    for (int item = 0; item < 4; item++) {
      FakeWorker dead = killHolding(item);
      assertThat(notices)
          .contains(
              "worker %s was killed by signal 9 while it held item %s."
                  .formatted(dead.id, item + 1));
      commit(Samples.failed(claim("other", item), 2, AttemptOutcome.Kind.FAILED_FOR_GOOD));
    }
    // A death that counts shows that the verdicts on the earlier ones are in.
    FakeWorker innocent = killHolding(9);
    commit(Samples.commit(claim("other", 9)));
    await().until(() -> notices.contains(WorkerPool.countedSentence(innocent.id)));

    assertThat(notices).hasSize(6);
    assertThat(session.summary().ended()).isFalse();
  }

  @Test
  void deathsCountOnceTheirItemsHaveSucceeded() {
    killHolding(0);
    killHolding(1);
    commit(Samples.commit(claim("other", 0)));
    commit(Samples.commit(claim("other", 1)));

    await().until(() -> session.summary().ended());
    assertThat(session.summary().view().reason()).isEqualTo("BackoffLimitExceeded");
  }

  @Test
  void runningOutOfMemoryIsRecordedWithTheItemAndNeverCounts() {
    for (int item = 0; item < 2; item++) {
      String id = workers.get(item).id;
      claim(id, item);
      runner.listener().ranOutOfMemory(id, FakeWorker.KILLED);
      String sentence =
          "worker %s ran out of memory while it held item %s.".formatted(id, item + 1);
      await().until(() -> notices.contains(sentence));
      ClaimOutcome.Granted next = granted("other", item);
      assertThat(next.outOfMemory()).isEqualTo(1);
      commit(Samples.commit(new Grant(item, next.token())));
    }
    await().until(() -> workers.size() == 4);
    // A death that counts shows that the verdicts on the earlier ones are in.
    FakeWorker innocent = killHolding(9);
    commit(Samples.commit(claim("other", 9)));

    await().until(() -> notices.contains(WorkerPool.countedSentence(innocent.id)));
    assertThat(notices).hasSize(4);
    assertThat(session.summary().ended()).isFalse();
  }

  @Test
  void aDeathWithoutItemsAndTheWaitAfterItAreReported() {
    workers.get(0).end.complete(1);

    await().until(() -> notices.size() == 2);
    assertThat(notices)
        .containsExactly(
            "worker %s died with exit code 1 while it held no item.".formatted(workers.get(0).id),
            "waiting 10 s before starting another worker (failed workers: 1, back-off limit: 1).");
    assertThat(workers).hasSize(2);
  }

  @Test
  void aWorkerThatOthersStopIsReplacedAtOnceInItsOwnSlots() {
    workers.get(0).stop();

    await().atMost(AT_ONCE).until(() -> workers.size() == 3);
    assertThat(workers).extracting(it -> it.position).containsExactly("0", "1", "0");
    assertThat(notices).singleElement().asString().contains("was stopped by a signal");
  }

  /** Kills the newest worker while it holds an item, and waits for its replacement. */
  private FakeWorker killHolding(long index) {
    int before = workers.size();
    FakeWorker worker = workers.get(before - 1);
    claim(worker.id, index);
    worker.kill();
    await().atMost(AT_ONCE).until(() -> workers.size() > before);
    assertThat(workers.get(before).position).isEqualTo(worker.position);
    return worker;
  }

  private Grant claim(String worker, long index) {
    return new Grant(index, granted(worker, index).token());
  }

  private ClaimOutcome.Granted granted(String worker, long index) {
    LedgerReply reply =
        session
            .calls()
            .send(new LedgerRequest.Exchange(worker, List.of(), List.of(Samples.claim(index))));
    return (ClaimOutcome.Granted) ((LedgerReply.Exchanged) reply).claims().get(0);
  }

  private void commit(Commit commit) {
    assertThat(
            session.calls().send(new LedgerRequest.Exchange("other", List.of(commit), List.of())))
        .isInstanceOf(LedgerReply.Exchanged.class);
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
            new SlotPlan(2, 4, false),
            1,
            Notices.to(notices::add))) {
      runner.watch(pool);
    }
  }
}
