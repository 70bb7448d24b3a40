package io.gleaner.coordinator.cli.standstill;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.WorkerInfo;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** A worker that exists only in the ledger, for faults that a real one does not have on demand. */
final class FakeWorker {
  private static final WorkerInfo INFO =
      new WorkerInfo("fake", "far", 1, WorkerInfo.IDLE, 0, 0, 1, Collections.emptySortedMap());

  private final Scene scene;
  private final long epoch;

  FakeWorker(Scene scene) {
    this.scene = scene;
    this.epoch = scene.awaitJob().view().epoch();
    send(new LedgerRequest.Register(INFO));
  }

  /** Sends heartbeats, but takes nothing from the queue. */
  void idle() {
    takeNothing(WorkerInfo.IDLE);
  }

  /** Like {@link #idle}, for a worker that reports this state. */
  void takeNothing(String state) {
    WorkerInfo info = new WorkerInfo(INFO.id(), INFO.host(), 1, state, 0, 0, 1, INFO.items());
    Background.repeat(
        "heartbeats",
        Duration.ofSeconds(2),
        scene.closed,
        () -> scene.ledger.send(new LedgerRequest.Renew(info, List.of(), true, epoch)));
  }

  /** Takes the first item for an hour, and falls silent. */
  void vanishWithAnItem() {
    var claimed =
        (LedgerReply.Exchanged)
            send(new LedgerRequest.Exchange(INFO.id(), List.of(), List.of(Samples.claim(0))));
    var grant = new Grant(0, ((ClaimOutcome.Granted) claimed.claims().get(0)).token());
    var held = new LedgerRequest.Held(grant, 1, false, true, false, Duration.ofHours(1).toMillis());
    send(new LedgerRequest.Renew(INFO, List.of(held), true, epoch));
  }

  private LedgerReply send(LedgerRequest request) {
    return scene.ledger.send(request).toCompletableFuture().join();
  }
}
