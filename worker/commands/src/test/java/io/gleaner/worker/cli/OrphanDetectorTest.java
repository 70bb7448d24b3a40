package io.gleaner.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.ledger.Specs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class OrphanDetectorTest {
  private static final Duration SHORT = Duration.ofMillis(40);
  private static final long LEAD_MILLIS = 10_000;

  private final MemoryLedgerServer server = new MemoryLedgerServer();
  private final Ledger ledger = server.connect();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @BeforeEach
  void lead() {
    ledger.send(new LedgerRequest.Open("uid", Specs.of("p"))).toCompletableFuture().join();
    ledger.send(new LedgerRequest.Lead("run", LEAD_MILLIS)).toCompletableFuture().join();
  }

  @AfterEach
  void end() {
    threads.shutdownNow();
  }

  @Test
  void aRunIsGoneOnceItsLeadHasExpired() throws Exception {
    Future<String> end = watching(new OrphanDetector(SHORT, true, () -> false, false));

    server.advance(LEAD_MILLIS);

    assertThat(end.get()).startsWith("The Job has had no run for");
  }

  @Test
  void aWatchThatNeedsNoLeaderEndsOnlyWhenTheLedgerIsSilent() throws Exception {
    server.advance(LEAD_MILLIS);
    Future<String> end = watching(new OrphanDetector(SHORT, false, () -> false, false));

    server.cut("the tunnel is closed");

    assertThat(end.get()).startsWith("The ledger has not answered for");
  }

  @Test
  void theStateFolderIsBelievedOnlyWhileTheLedgerIsSilent() throws Exception {
    Future<String> end = watching(new OrphanDetector(SHORT, false, () -> true, false));

    server.cut("the server has stopped");

    assertThat(end.get()).startsWith("The run that this worker joined is over");
  }

  @Test
  void byDefaultOnlyATunnelToAnEmbeddedServerIsWatched() {
    Endpoints tunnel = Endpoints.of("redis://127.0.0.1:7", "redis://127.0.0.1:7");
    Endpoints configured = Endpoints.of("amqp://localhost", "redis://localhost");
    Endpoints inCluster = Endpoints.of("redis://servers", "redis://servers");

    assertThat(OrphanDetector.of(null, tunnel, null, false).map(OrphanDetector::timeout))
        .contains(OrphanDetector.TUNNEL_TIMEOUT);
    assertThat(OrphanDetector.of(null, tunnel, null, true)).isEmpty();
    assertThat(OrphanDetector.of(null, configured, null, false)).isEmpty();
    assertThat(OrphanDetector.of(null, inCluster, null, false)).isEmpty();
  }

  /** Starts a watch, and checks that it outlasts its timeout while all is well. */
  @Test
  void a_worker_of_a_run_waits_for_its_last_lease_but_not_for_later_renewals()
      throws InterruptedException {
    server.advance(LEAD_MILLIS);
    List<Boolean> away = new ArrayList<>();
    Duration lease = SHORT.multipliedBy(2);
    long began = System.nanoTime();

    String reason =
        new OrphanDetector(SHORT, true, () -> false, true).awaitEnd(ledger, () -> lease, away::add);

    assertThat(reason).startsWith("The Job has had no run");
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(SHORT.plus(lease));
    assertThat(away).containsExactly(true);
  }

  private Future<String> watching(OrphanDetector watch) {
    Future<String> end =
        threads.submit(() -> watch.awaitEnd(ledger, () -> Duration.ofHours(1), away -> {}));
    Awaitility.await().during(SHORT.multipliedBy(5)).until(() -> !end.isDone());
    return end;
  }
}
