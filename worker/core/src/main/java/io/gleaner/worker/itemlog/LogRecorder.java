package io.gleaner.worker.itemlog;

import io.gleaner.item.Bytes;
import io.gleaner.itemlog.LogRecord;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogRecord.Note;
import io.gleaner.itemlog.LogRecord.Piece;
import io.gleaner.itemlog.LogRecord.Status;
import io.gleaner.itemlog.LogStream;
import io.gleaner.itemlog.LoggedAttempt;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the logs of a worker's attempts in bounded memory until they are {@linkplain #take
 * taken}. An attempt that prints nothing and succeeds quickly leaves no record. Thread-safe.
 */
final class LogRecorder {
  /** Output is dropped while this much is waiting to be taken. */
  static final long MAX_PENDING_BYTES = 16 << 20;

  /** An attempt that is silent for this long gets a record, so that displays can name its item. */
  private static final long ANNOUNCE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The approximate memory that a record needs apart from its item, error and output. */
  private static final int RECORD_OVERHEAD = 200;

  private final String worker;
  private final Runnable whenFilling;
  private final Map<Integer, Slot> slots = new ConcurrentHashMap<>();
  private final AtomicLong pendingBytes = new AtomicLong();
  private final AtomicLong endings = new AtomicLong();

  /**
   * Creates an empty recorder.
   *
   * @param whenFilling asks for the records to be taken soon; it must not block
   */
  LogRecorder(String worker, Runnable whenFilling) {
    this.worker = worker;
    this.whenFilling = whenFilling;
  }

  void began(Assignment assignment, Stopwatch watch) {
    slot(assignment).begin(assignment, watch);
  }

  void write(Assignment assignment, LogStream stream, byte[] bytes, int count) {
    if (count > 0) {
      slot(assignment).write(assignment, stream, bytes, count);
    }
  }

  void note(Assignment assignment, String event) {
    slot(assignment).note(assignment, event);
  }

  void ended(Assignment assignment, AttemptOutcome outcome, boolean stopped) {
    slot(assignment).end(outcome, stopped);
  }

  /** Returns how many endings have been recorded. A later {@link #take} includes all of them. */
  long endings() {
    return endings.get();
  }

  /** Removes and returns the waiting records. {@code now} is a value of {@link System#nanoTime}. */
  List<LogRecord> take(long now) {
    pendingBytes.set(0);
    List<LogRecord> records = new ArrayList<>();
    slots.values().forEach(slot -> slot.moveTo(records, now));
    return records;
  }

  private Slot slot(Assignment assignment) {
    Slot slot = slots.get(assignment.slot());
    return slot != null ? slot : slots.computeIfAbsent(assignment.slot(), number -> new Slot());
  }

  private boolean reserveForOutput(int bytes) {
    return reserve(bytes, MAX_PENDING_BYTES);
  }

  private boolean reserve(int bytes, long limit) {
    if (pendingBytes.get() >= limit) {
      return false;
    }
    if (pendingBytes.addAndGet(bytes) >= MAX_PENDING_BYTES / 8) {
      whenFilling.run();
    }
    return true;
  }

  /** The attempt that runs in one slot, and the slot's complete records. */
  private final class Slot {
    private final List<LogRecord> complete = new ArrayList<>();
    private @Nullable Assignment running;
    private Stopwatch watch = new Stopwatch(0, 0);

    /** Null until the running attempt has printed something or has been announced. */
    private @Nullable PendingOutput output;

    synchronized void begin(Assignment assignment, Stopwatch started) {
      running = assignment;
      watch = started;
    }

    synchronized void write(Assignment assignment, LogStream stream, byte[] bytes, int count) {
      if (isRunning(assignment)) {
        output().write(stream, bytes, count, LogRecorder.this::reserveForOutput);
      }
    }

    synchronized void note(Assignment assignment, String event) {
      if (isRunning(assignment)) {
        // The handler may have replaced the item by the path of its local copy.
        LoggedAttempt attempt = attempt(Objects.requireNonNull(running));
        if (reserveForOutput(2 * RECORD_OVERHEAD + attempt.item().size())) {
          long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - watch.startedNanos());
          complete.add(new LogRecord(attempt, output().take(), null));
          complete.add(new LogRecord(attempt, new Note(millis, event)));
        }
      }
    }

    private boolean isRunning(Assignment assignment) {
      return running != null
          && running.index() == assignment.index()
          && running.token() == assignment.token();
    }

    synchronized void end(AttemptOutcome outcome, boolean stopped) {
      boolean succeeded = outcome.kind() == AttemptOutcome.Kind.DONE;
      if (running != null && (output != null || !succeeded)) {
        Status status = succeeded ? Status.SUCCEEDED : stopped ? Status.INTERRUPTED : Status.FAILED;
        addEnding(attempt(running), status, outcome);
      }
      running = null;
      output = null;
    }

    private void addEnding(LoggedAttempt attempt, Status status, AttemptOutcome outcome) {
      PendingOutput last = output();
      if (last.written(LogStream.STDERR) == 0 && !outcome.errorTail().isEmpty()) {
        // A Java handler has no standard error, but its exception has a stack trace.
        byte[] trace = Bytes.utf8(outcome.errorTail()).array();
        last.write(LogStream.STDERR, trace, trace.length, LogRecorder.this::reserveForOutput);
      }
      // Endings have a higher limit than output, because they say how much output is missing.
      int size = RECORD_OVERHEAD + attempt.item().size() + outcome.error().length();
      if (reserve(size, MAX_PENDING_BYTES + MAX_PENDING_BYTES / 4)) {
        Ending ending =
            new Ending(
                status,
                outcome.error(),
                outcome.durationMillis(),
                last.written(LogStream.STDOUT),
                last.written(LogStream.STDERR));
        complete.add(new LogRecord(attempt, last.take(), ending));
        endings.incrementAndGet();
      }
    }

    synchronized void moveTo(List<LogRecord> records, long now) {
      records.addAll(complete);
      complete.clear();
      if (running == null) {
        return;
      }
      boolean announce = output == null && now - watch.startedNanos() >= ANNOUNCE_AFTER_NANOS;
      List<Piece> pieces = output != null || announce ? output().take() : List.of();
      if (announce || !pieces.isEmpty()) {
        records.add(new LogRecord(attempt(running), pieces, null));
      }
    }

    private PendingOutput output() {
      if (output == null) {
        output = new PendingOutput();
      }
      return output;
    }

    private LoggedAttempt attempt(Assignment of) {
      return new LoggedAttempt(
          of.index(), of.token(), of.attempt(), worker, watch.startedAt(), of.item());
    }
  }
}
