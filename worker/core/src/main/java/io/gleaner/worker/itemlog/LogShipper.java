package io.gleaner.worker.itemlog;

import io.gleaner.itemlog.LogRecord;
import io.gleaner.itemlog.LogSink;
import io.gleaner.itemlog.LogStream;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.Stopwatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Records the logs of a worker's attempts, and moves them to a sink on its own thread. A slow sink
 * costs log output, but never blocks an attempt.
 */
public final class LogShipper implements AttemptLogs, AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(250);

  /** How long a worker that ends waits for its last records to be stored. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final LogSink sink;
  private final LogRecorder recorder;
  private final Semaphore wakeUps = new Semaphore(0);
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** Opens when the next round, which has not taken its records yet, has stored them. */
  private volatile CountDownLatch nextRound = new CountDownLatch(1);

  /** How many of the recorder's endings have been given to the sink. */
  private volatile long storedEndings;

  private volatile boolean closed;

  /** The round for which the last flush gave up waiting. No flush waits until it is over. */
  private CountDownLatch overdue = new CountDownLatch(0);

  private LogShipper(String worker, LogSink sink) {
    this.sink = sink;
    this.recorder = new LogRecorder(worker, wakeUps::release);
  }

  /** Starts shipping the logs of the worker with this id. The shipper closes the sink. */
  public static LogShipper start(String worker, LogSink sink) {
    LogShipper shipper = new LogShipper(worker, sink);
    DaemonThreads.run("logs", shipper::run);
    return shipper;
  }

  @Override
  public void began(Assignment assignment, Stopwatch watch) {
    recorder.began(assignment, watch);
  }

  @Override
  public void write(Assignment assignment, LogStream stream, byte[] bytes, int count) {
    recorder.write(assignment, stream, bytes, count);
  }

  @Override
  public void note(Assignment assignment, String event) {
    recorder.note(assignment, event);
  }

  @Override
  public void ended(Assignment assignment, AttemptOutcome outcome, RunningAttempt attempt) {
    boolean stopped =
        outcome.kind() == AttemptOutcome.Kind.CHECKPOINTED
            || (outcome.kind() != AttemptOutcome.Kind.DONE && attempt.stopRequested());
    recorder.ended(assignment, outcome, stopped);
  }

  @Override
  public void flush() {
    if (recorder.endings() == storedEndings || overdue.getCount() > 0) {
      return;
    }
    CountDownLatch round = nextRound;
    wakeUps.release();
    try {
      if (!round.await(FLUSH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        overdue = round;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try (sink) {
      while (!closed) {
        wakeUps.tryAcquire(INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        wakeUps.drainPermits();
        ship();
      }
      ship();
    } catch (InterruptedException e) {
      throw new IllegalStateException("this private thread must never be interrupted", e);
    } finally {
      stopped.countDown();
    }
  }

  private void ship() {
    sink.repair();
    CountDownLatch round = nextRound;
    nextRound = new CountDownLatch(1);
    long endings = recorder.endings();
    List<LogRecord> records = recorder.take(System.nanoTime());
    if (!records.isEmpty()) {
      sink.append(records);
    }
    storedEndings = endings;
    round.countDown();
  }

  /** Stores the remaining records, but waits only briefly for that. */
  @Override
  public void close() {
    closed = true;
    wakeUps.release();
    try {
      stopped.await(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
