package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Specs;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("it listens to the log of all workers")
class WaitingResultsTest extends WorkerCase {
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
    ListAppender<ILoggingEvent> said = new ListAppender<>();
    said.list = new CopyOnWriteArrayList<>();
    said.start();
    Logger log = (Logger) LoggerFactory.getLogger(Worker.class);
    log.addAppender(said);
    try {
      Worker worker = worker(FakeHandler.quick(), 1);
      Future<ExitCode> end = run(worker);

      await()
          .atMost(Duration.ofSeconds(50))
          .until(() -> said.list.stream().anyMatch(WaitingResultsTest::isOfResults));
      int steps = deadlines.size();
      await().until(() -> deadlines.size() > steps + 20);
      worker.stop(0);
      end.get();

      assertThat(said.list).filteredOn(WaitingResultsTest::isOfResults).hasSize(1);
    } finally {
      log.detachAppender(said);
    }
  }

  private static boolean isOfResults(ILoggingEvent event) {
    return event.getMessage().contains("wait to be collected");
  }
}
