package io.gleaner.worker.log;

import io.gleaner.log.LogRecord;
import io.gleaner.log.LogSink;
import io.gleaner.process.DaemonThreads;
import io.gleaner.worker.handler.AttemptLogs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Moves the logs of a worker's attempts to a sink, on its own thread. A slow sink costs log output,
 * but never delays an attempt.
 */
public final class LogShipper implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /** How long a worker that ends waits for its last records to be stored. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final LogSink sink;
  private final LogRecorder recorder;
  private final Thread thread = DaemonThreads.named("logs").newThread(this::run);
  private volatile boolean closed;

  private LogShipper(String worker, LogSink sink) {
    this.sink = sink;
    this.recorder = new LogRecorder(worker, () -> LockSupport.unpark(thread));
  }

  /** Starts shipping the logs of the worker with this id. The shipper closes the sink. */
  public static LogShipper start(String worker, LogSink sink) {
    LogShipper shipper = new LogShipper(worker, sink);
    shipper.thread.start();
    return shipper;
  }

  /** Returns the receiver of the attempts' output. */
  public AttemptLogs logs() {
    return recorder;
  }

  private void run() {
    try (sink) {
      while (!closed) {
        LockSupport.parkNanos(INTERVAL.toNanos());
        ship();
      }
      ship();
    }
  }

  private void ship() {
    List<LogRecord> records = recorder.take(System.nanoTime());
    if (!records.isEmpty()) {
      sink.append(records);
    }
  }

  /** Stores the remaining records, but waits only briefly for that. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    try {
      thread.join(CLOSE_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
