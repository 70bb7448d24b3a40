package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SlotsTest {
  /** Who closes them kills what runs next: a handler that starts after that would run on. */
  @Test
  void onceTheyAreClosedNoHandlerIsAboutToStart() throws InterruptedException {
    ClosedMeanwhile handler = new ClosedMeanwhile();
    Slots slots = new Slots("job", 1, 2, 1_000, handler, new Mailbox(event -> {}));
    handler.closer = new Thread(slots::close);
    slots.start(new WorkItem(0, Bytes.EMPTY), new Grant(0, 1), 1, Long.MAX_VALUE, 0);
    handler.closer.join();
    slots.start(new WorkItem(1, Bytes.EMPTY), new Grant(1, 2), 1, Long.MAX_VALUE, 0);
    assertThat(handler.startedBeforeTheEnd).containsExactly(true);
  }

  /** While it starts, another thread closes the slots. */
  private static final class ClosedMeanwhile implements Handler {
    private final List<Boolean> startedBeforeTheEnd = new ArrayList<>();
    private Thread closer = new Thread();

    @Override
    public RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded) {
      closer.start();
      while (closer.getState() != Thread.State.BLOCKED && closer.isAlive()) {
        Thread.onSpinWait();
      }
      startedBeforeTheEnd.add(closer.isAlive());
      return FakeHandler.patient().start(assignment, whenEnded);
    }

    @Override
    public void close() {}
  }
}
