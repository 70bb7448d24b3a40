package io.gleaner.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WaitingWorker;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A worker that waits for its broker can be seen in the ledger. */
class BrokerWaitTest {
  @Test
  void aWaitingWorkerLeavesItsErrorWithoutRegistering() throws IOException, InterruptedException {
    try (InstalledRedis redis = InstalledRedis.start();
        RedisLedger ledger = RedisLedgers.connect(redis.uri(), "job", "test");
        Socket refusing = new Socket()) {
      refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      ledger.send(new LedgerRequest.Open("uid", Specs.of("p"))).toCompletableFuture().join();
      String[] words =
          "--job job --broker amqp://me:secret@127.0.0.1:%s --ledger %s --await-servers 2m -- true"
              .formatted(refusing.getLocalPort(), redis.uri())
              .split(" ", -1);
      PrintWriter err = new PrintWriter(new StringWriter());
      Thread worker = new Thread(() -> WorkerMain.commandLine(Map.of(), err).execute(words));
      worker.start();
      try {
        WaitingWorker waiting =
            await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> note(ledger), Optional::isPresent)
                .orElseThrow();
        assertThat(waiting.error()).contains("does not answer").doesNotContain("secret");
        assertThat(ledger.summary().orElseThrow().workers()).isEmpty();
      } finally {
        worker.interrupt();
        worker.join();
      }
      assertThat(note(ledger)).isEmpty();
    }
  }

  private static Optional<WaitingWorker> note(RedisLedger ledger) {
    JobSnapshot job = ledger.summary().orElseThrow();
    return WaitingWorker.read(ledger.streams(), job.now()).toCompletableFuture().join();
  }
}
