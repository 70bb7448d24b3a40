package io.gleaner.benchmark.crowd;

import io.gleaner.benchmark.measure.SizedItem;
import io.gleaner.benchmark.measure.SlotUse;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.ThreadedHandler;
import java.time.Clock;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Sleeps for an item's duration and returns the item. It prints the lines that {@link SlotUse}
 * reads.
 */
final class Sleeper extends ThreadedHandler<Sleeper.Sleep> {
  record Sleep(CountDownLatch stop) implements RunningAttempt {
    @Override
    public void terminate() {
      stop.countDown();
    }

    @Override
    public void kill() {
      stop.countDown();
    }
  }

  Sleeper() {
    super("sleeper", thread -> {});
  }

  @Override
  protected Sleep attempt(Assignment assignment) {
    return new Sleep(new CountDownLatch(1));
  }

  @Override
  protected AttemptOutcome run(Sleep sleep, Assignment assignment, Stopwatch watch) {
    String item = assignment.item().text();
    System.out.println(SlotUse.BEGAN + Clock.systemUTC().millis());
    try {
      return sleep.stop().await(SizedItem.parse(item).millis(), TimeUnit.MILLISECONDS)
          ? watch.failed("stopped")
          : watch.outcome(AttemptOutcome.Kind.DONE, 0, Bytes.utf8(item + "\n"), "", "");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return watch.failed("interrupted");
    } finally {
      System.out.println(SlotUse.ENDED + Clock.systemUTC().millis());
    }
  }
}
