package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Specs;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces System.err")
class WaitingResultsTest extends WorkerCase {
  private static final String SENTENCE = "wait to be collected";

  @Test
  void thatNobodyCollectsIsSaidOnceAndNotAtEachPoll() throws Exception {
    LedgerSpec usual = Specs.of("p");
    open(
        Specs.of(
            "p",
            usual.leaseMillis(),
            usual.retry(),
            usual.maxFailedItems(),
            usual.tolerateFailedItems(),
            usual.activeDeadlineMillis(),
            1,
            false),
        100);
    PrintStream before = System.err;
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    System.setErr(new PrintStream(said, true, StandardCharsets.UTF_8));
    try {
      Worker worker = worker(FakeHandler.quick(), 1);
      Future<ExitCode> end = run(worker);

      await()
          .atMost(Duration.ofSeconds(50))
          .until(() -> said.toString(StandardCharsets.UTF_8).contains(SENTENCE));
      int steps = deadlines.size();
      await().atMost(Duration.ofSeconds(50)).until(() -> deadlines.size() > steps + 20);
      worker.stop(0);
      end.get();
    } finally {
      System.setErr(before);
    }
    assertThat(said.toString(StandardCharsets.UTF_8)).containsOnlyOnce(SENTENCE);
  }
}
