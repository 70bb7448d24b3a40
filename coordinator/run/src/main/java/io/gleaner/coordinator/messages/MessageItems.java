package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.WorkItem;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The items of a message log up to the end of a round. If that round is open, the first cursor that
 * runs out of synced lines starts the {@link Intake} on a thread of its own, so that messages are
 * acknowledged even while the filler waits. Thread-safe.
 */
final class MessageItems implements ItemSource {
  private static final Duration JOB_CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private final MessageLog log;
  private final int round;
  private final boolean cleans;
  private final MessageSelection selection;
  private final Consumer<WorkItem> listener;
  private final Intake intake;
  private final StopSignal closed;
  private final Supplier<Optional<EndReason>> earlyEnd;

  private volatile OptionalLong total;
  private volatile Optional<EndReason> foundEnd = Optional.empty();
  private @Nullable Thread taking;
  private @Nullable RuntimeException failure;

  /** The end of the lines that cursors may read. */
  private long readable;

  /**
   * Creates the items of a log, which they do not close.
   *
   * @param closed is requested on closing, and must stop the intake
   * @param earlyEnd gives a reason to end the round now. It may block, and throws if the Job is
   *     gone
   */
  MessageItems(
      MessageLog log,
      int round,
      boolean cleans,
      MessageSelection selection,
      Consumer<WorkItem> listener,
      Intake intake,
      StopSignal closed,
      Supplier<Optional<EndReason>> earlyEnd) {
    this.log = log;
    this.round = round;
    this.cleans = cleans;
    this.selection = selection;
    this.listener = listener;
    this.intake = intake;
    this.closed = closed;
    this.earlyEnd = earlyEnd;
    this.readable = log.syncedLength();
    this.total =
        log.state.hasEnded(round)
            ? OptionalLong.of(log.state.itemsThrough(round))
            : OptionalLong.empty();
  }

  @Override
  public ItemCursor items() {
    return selection
        .of(new LogCursor(log.path(), log.lines(), this::awaitLines, round, cleans))
        .watchedBy(listener);
  }

  /** Takes the rest of the round without reading it. */
  void awaitEnd() {
    for (long offset = 0; total.isEmpty(); ) {
      offset = awaitLines(offset);
    }
    Thread thread;
    synchronized (this) {
      thread = taking;
    }
    Background.join(thread, Duration.ZERO);
  }

  private synchronized long awaitLines(long offset) {
    try {
      while (readable <= offset) {
        if (failure != null) {
          throw failure;
        }
        closed.goOnOrThrow(Duration.ZERO);
        if (taking == null) {
          taking = Background.run("intake", this::take, this::fail);
          Background.run("intake-watch", this::watchJob, this::fail);
        }
        wait();
      }
      return readable;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoppedException();
    }
  }

  private void take() {
    try {
      intake.takeRound(log, () -> foundEnd, this::showSyncedLines);
    } catch (StoppedException e) {
      fail(e);
      return;
    }
    total = OptionalLong.of(log.state.items());
    log.state.summarizeTo(intake.retry().notices());
    showSyncedLines();
  }

  private void watchJob() {
    while (foundEnd.isEmpty() && closed.pause(JOB_CHECK_INTERVAL) && total.isEmpty()) {
      foundEnd = earlyEnd.get();
    }
  }

  private synchronized void showSyncedLines() {
    readable = log.syncedLength();
    notifyAll();
  }

  private synchronized void fail(RuntimeException error) {
    if (failure == null) {
      failure = error;
    }
    closed.request();
    notifyAll();
  }

  @Override
  public OptionalLong total() {
    return total.stream().map(all -> all - selection.skipped().cardinality()).findAny();
  }

  /** Stops the intake, which first logs and acknowledges the messages that it has been sent. */
  @Override
  public void close() {
    Thread thread;
    synchronized (this) {
      fail(new StoppedException());
      thread = taking;
      taking = null;
    }
    if (thread != null) {
      try {
        Background.join(thread, STOP_TIMEOUT);
      } finally {
        thread.interrupt();
      }
      Background.join(thread, STOP_TIMEOUT);
    }
  }
}
