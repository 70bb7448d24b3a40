package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.Stopwatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SlotsTest {
  /** The caller of close kills the running handlers next, so a later start would survive. */
  @Test
  void onceTheyAreClosedNoHandlerIsAboutToStart() throws InterruptedException {
    ClosedMeanwhile handler = new ClosedMeanwhile();
    Slots slots =
        new Slots("job", ItemNames.WITHOUT_KEY, 1, 2, 1_000, handler, new Mailbox(event -> {}));
    handler.closer = new Thread(slots::close);
    slots.start(new WorkItem(0, Bytes.EMPTY), new Grant(0, 1), 1, Long.MAX_VALUE, 0);
    handler.closer.join();
    slots.start(new WorkItem(1, Bytes.EMPTY), new Grant(1, 2), 1, Long.MAX_VALUE, 0);
    assertThat(handler.startedBeforeTheEnd).containsExactly(true);
  }

  @Test
  void aChunkAfterAQuickOneIsFullyPipelinedOnceItsFirstItemHasEnded() {
    Manual handler = new Manual();
    Slots slots =
        new Slots(
            "job",
            ItemNames.WITHOUT_KEY,
            1,
            1,
            Duration.ofDays(1).toMillis(),
            handler,
            new Mailbox(event -> {}));
    startChunk(slots, 0);
    startChunk(slots, Chunk.SIZE);

    handler.finish();
    assertThat(handler.started.get(1).ahead().get()).hasSize(2);
    for (int i = 1; i < Chunk.SIZE; i++) {
      handler.finish();
    }
    assertThat(handler.started.get(Chunk.SIZE).ahead().get()).hasSize(1);
    handler.finish();

    assertThat(handler.started.get(Chunk.SIZE + 1).ahead().get())
        .extracting(Assignment::index)
        .hasSize(255)
        .startsWith(Chunk.SIZE + 2L);
  }

  private static void startChunk(Slots slots, long first) {
    WorkItem chunk = Chunk.pack(WorkItem.from(first, Collections.nCopies(Chunk.SIZE, Bytes.EMPTY)));
    slots.start(chunk, new Grant(chunk.index(), first + 1), 1, Long.MAX_VALUE, 0);
  }

  /** A handler whose latest attempt succeeds when the test says so. */
  private static final class Manual implements Handler {
    private final List<Assignment> started = new ArrayList<>();
    private Consumer<AttemptOutcome> latest = outcome -> {};

    @Override
    public RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded) {
      started.add(assignment);
      latest = whenEnded;
      return FakeHandler.patient().start(assignment, outcome -> {});
    }

    void finish() {
      latest.accept(Stopwatch.start().outcome(AttemptOutcome.Kind.DONE, 0, Bytes.EMPTY, "", ""));
    }

    @Override
    public void close() {}
  }

  /** A handler during whose start another thread closes the slots. */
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
