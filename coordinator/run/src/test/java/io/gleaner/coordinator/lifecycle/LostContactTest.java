package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.backend.FakeBackend;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Samples;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Only an exit proves that a worker's commands are gone, so only an exit may revoke its leases. */
@Timeout(60)
class LostContactTest {
  private final MemoryServers servers = new MemoryServers();
  private final JobSession session = servers.open("test");
  private final StopSignal stop = new StopSignal();
  private final List<String> notices = new CopyOnWriteArrayList<>();
  private final FakeBackend backend = new FakeBackend(1);
  private final PollingLoop runner =
      new PollingLoop(servers.attach("run"), stop, (job, total) -> {}, Notices.to(notices::add));
  private Future<JobSnapshot> run;

  @BeforeEach
  void startAWorkerThatHoldsAnItem() {
    OpenJob job =
        new OpenJob(
            MemoryServers.JOB,
            session.uid(),
            Endpoints.of("amqp://h", "redis://h"),
            servers.files,
            false);
    run = Background.begin("run", () -> runner.watch(backend.start(job, runner.listener())));
    runner.ready();
    await().until(() -> backend.running().contains("fake-1"));
    assertThat(
            session
                .calls()
                .send(new LedgerRequest.Exchange("fake-1", List.of(), List.of(Samples.claim(0)))))
        .isInstanceOf(LedgerReply.Exchanged.class);
  }

  @AfterEach
  void stop() {
    stop.request();
    assertThat(Background.result(run).ended()).isFalse();
  }

  @Test
  void aWorkerOutOfContactKeepsItsLease() {
    backend.cutOff("fake-1");
    await().until(() -> notices.size() == 2);

    assertThat(notices.get(0))
        .startsWith("lost contact with worker fake-1: its host does not answer.");
    assertThat(notices.get(1)).contains("before starting another worker");
    assertThat(claimByAnother()).isNotInstanceOf(ClaimOutcome.Granted.class);
  }

  @Test
  void aWorkerThatHasExitedLosesItsLeaseAtOnce() {
    backend.exit("fake-1", 137);
    await().until(() -> !notices.isEmpty());

    assertThat(notices.get(0)).contains("was killed by signal 9");
    assertThat(claimByAnother()).isInstanceOf(ClaimOutcome.Granted.class);
  }

  /** Claims the item after the delay between attempts, and well within the first lease. */
  private ClaimOutcome claimByAnother() {
    servers.server.advance(3_000);
    LedgerReply reply =
        session
            .calls()
            .send(new LedgerRequest.Exchange("other", List.of(), List.of(Samples.claim(0))));
    return ((LedgerReply.Exchanged) reply).claims().get(0);
  }
}
