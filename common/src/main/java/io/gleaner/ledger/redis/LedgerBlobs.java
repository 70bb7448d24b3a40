package io.gleaner.ledger.redis;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.JobSummary.RegisteredWorker;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.RetryPolicy;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** What lies in the ledger in one piece; {@code items.lua} has the same formats. */
final class LedgerBlobs {
  /** More than the numbers and lengths of anything here take. */
  private static final int NUMBERS = 128;

  /** A Job's spec. Equal specs have equal bytes: the script that opens a Job compares those. */
  static byte[] of(LedgerSpec spec) {
    RetryPolicy retry = spec.retry();
    Bytes parameters = Bytes.utf8(spec.parameters());
    Bytes failures = Bytes.utf8(retry.failures().toString());
    ByteBuffer out = ByteBuffer.allocate(NUMBERS + parameters.size() + failures.size());
    put(out, parameters)
        .putLong(spec.leaseMillis())
        .putInt(retry.maxAttempts())
        .putLong(retry.initialDelayMillis())
        .putLong(retry.maxDelayMillis());
    put(out, failures)
        .putLong(spec.maxFailedItems())
        .putLong(spec.tolerateFailedItems())
        .putLong(spec.activeDeadlineMillis())
        .putLong(spec.maxWaitingResultBytes())
        .put((byte) (spec.speculate() ? 1 : 0))
        .putInt(spec.chunk())
        .putLong(spec.stepMicros());
    return written(out);
  }

  static LedgerSpec spec(byte[] blob) {
    return read(
        "spec",
        blob,
        in ->
            new LedgerSpec(
                text(in),
                in.getLong(),
                new RetryPolicy(
                    in.getInt(), in.getLong(), in.getLong(), FailurePolicy.parse(text(in))),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.get() == 1,
                in.getInt(),
                in.getLong()));
  }

  /** A worker's own description. */
  static byte[] of(WorkerInfo info) {
    Bytes host = Bytes.utf8(info.host());
    Bytes state = Bytes.utf8(info.state());
    int items =
        info.items().values().stream().mapToInt(it -> NUMBERS + Bytes.utf8(it).size()).sum();
    ByteBuffer out = ByteBuffer.allocate(NUMBERS + host.size() + state.size() + items);
    out.putLong(info.pid()).putLong(info.done()).putInt(info.running()).putInt(info.slots());
    put(put(out, host), state);
    info.items().forEach((index, item) -> put(out.putLong(index), Bytes.utf8(item)));
    return written(out);
  }

  /** A worker's record: {@code registeredAt seenAt } as text, and its description behind it. */
  static RegisteredWorker worker(String id, byte[] record) {
    String[] parts = Bytes.wrap(record).latin1().split(" ", 3);
    return read(
        "worker's record",
        Bytes.latin1(parts[2]).array(),
        in -> {
          long pid = in.getLong();
          long done = in.getLong();
          int running = in.getInt();
          int slots = in.getInt();
          String host = text(in);
          String state = text(in);
          SortedMap<Long, String> items = new TreeMap<>();
          while (in.hasRemaining()) {
            items.put(in.getLong(), text(in));
          }
          WorkerInfo info = new WorkerInfo(id, host, pid, state, done, running, slots, items);
          return new RegisteredWorker(info, Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        });
  }

  /** Body, attempts, exit code, error, error tail, and the failed attempts. */
  static DeadLetter deadLetter(byte[] blob) {
    return read(
        "dead letter",
        blob,
        in ->
            new DeadLetter(bytes(in), in.getInt(), in.getInt(), text(in), text(in), failures(in)));
  }

  /** Up to the end: attempt, worker, exit code, time, duration and error of each. */
  static List<FailedAttempt> failures(ByteBuffer in) {
    List<FailedAttempt> failures = new ArrayList<>();
    while (in.hasRemaining()) {
      failures.add(
          new FailedAttempt(
              in.getInt(), text(in), in.getInt(), in.getLong(), in.getLong(), text(in)));
    }
    return failures;
  }

  /** Reads all of a blob; one that ends early, or does not end, is refused by name. */
  static <T> T read(String what, byte[] blob, Function<ByteBuffer, T> fields) {
    ByteBuffer in = ByteBuffer.wrap(blob);
    try {
      T value = fields.apply(in);
      if (!in.hasRemaining()) {
        return value;
      }
    } catch (BufferUnderflowException e) {
      // Told below.
    }
    throw new GleanerException(
        ErrorKind.INVARIANT_BROKEN, "the ledger holds a " + what + " that cannot be read");
  }

  /** Writes bytes behind their length. */
  static ByteBuffer put(ByteBuffer out, Bytes value) {
    return out.putInt(value.size()).put(value.array());
  }

  static byte[] written(ByteBuffer out) {
    byte[] blob = new byte[out.flip().remaining()];
    out.get(blob);
    return blob;
  }

  /** Bytes behind their length. */
  private static Bytes bytes(ByteBuffer in) {
    return bytes(in, in.getInt());
  }

  static Bytes bytes(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    if (length == 0) {
      return Bytes.EMPTY;
    }
    byte[] value = new byte[length];
    in.get(value);
    return Bytes.wrap(value);
  }

  private static String text(ByteBuffer in) {
    return bytes(in).text();
  }
}
