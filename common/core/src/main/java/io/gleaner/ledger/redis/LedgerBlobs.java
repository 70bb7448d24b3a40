package io.gleaner.ledger.redis;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.RetryPolicy;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Encodes and decodes the binary values in the ledger. The Lua scripts use the same formats. */
final class LedgerBlobs {
  /**
   * An upper bound on the bytes that the fixed-width numbers and length prefixes of one value take.
   */
  private static final int MAX_FIXED_BYTES = 128;

  /**
   * A worker's error is stored as the text of an item with this index, which no item has. Earlier
   * releases read such a description, and ignore the entry because it matches no lease.
   */
  private static final long ERROR_INDEX = Long.MIN_VALUE;

  /**
   * Encodes a Job's spec. Equal specs must give equal bytes, because {@code open.lua} compares the
   * bytes.
   */
  static byte[] of(LedgerSpec spec) {
    RetryPolicy retry = spec.retry();
    Bytes parameters = Bytes.utf8(spec.parameters());
    Bytes failures = Bytes.utf8(retry.failures().toString());
    ByteBuffer out = ByteBuffer.allocate(MAX_FIXED_BYTES + parameters.size() + failures.size());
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

  /** Encodes the description of itself that a worker sends with its heartbeats. */
  static byte[] of(WorkerInfo info) {
    Bytes host = Bytes.utf8(info.host());
    Bytes state = Bytes.utf8(info.state());
    SortedMap<Long, String> texts = new TreeMap<>(info.items());
    if (!info.error().isEmpty()) {
      texts.put(ERROR_INDEX, info.error());
    }
    int items =
        texts.values().stream().mapToInt(it -> MAX_FIXED_BYTES + Bytes.utf8(it).size()).sum();
    ByteBuffer out = ByteBuffer.allocate(MAX_FIXED_BYTES + host.size() + state.size() + items);
    out.putLong(info.pid()).putLong(info.done()).putInt(info.running()).putInt(info.slots());
    put(put(out, host), state);
    texts.forEach((index, item) -> put(out.putLong(index), Bytes.utf8(item)));
    return written(out);
  }

  /**
   * Decodes a worker's record, which is the text {@code "registeredAt seenAt "} followed by the
   * worker's binary description.
   */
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
          String error = Objects.requireNonNullElse(items.remove(ERROR_INDEX), "");
          WorkerInfo info =
              new WorkerInfo(id, host, pid, state, done, running, slots, items, error);
          return new RegisteredWorker(info, Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        });
  }

  /**
   * Decodes a dead letter: body, number of attempts, exit code, error, end of standard error, and
   * failed attempts.
   */
  static DeadLetter deadLetter(byte[] blob) {
    return read(
        "dead letter",
        blob,
        in ->
            new DeadLetter(bytes(in), in.getInt(), in.getInt(), text(in), text(in), failures(in)));
  }

  /**
   * Decodes failed attempts until the buffer ends. Each has an attempt number, origin, exit code,
   * end time, duration and error.
   */
  static List<FailedAttempt> failures(ByteBuffer in) {
    List<FailedAttempt> failures = new ArrayList<>();
    while (in.hasRemaining()) {
      int attempt = in.getInt();
      Origin origin = Origin.parse(text(in));
      failures.add(
          new FailedAttempt(
              attempt,
              origin.worker(),
              origin.host(),
              in.getInt(),
              in.getLong(),
              in.getLong(),
              text(in)));
    }
    return failures;
  }

  /**
   * Decodes a whole value with {@code fields}. If the value is too short or has bytes left over,
   * throws an error that calls it {@code what}.
   */
  static <T> T read(String what, byte[] blob, Function<ByteBuffer, T> fields) {
    ByteBuffer in = ByteBuffer.wrap(blob);
    try {
      T value = fields.apply(in);
      if (!in.hasRemaining()) {
        return value;
      }
    } catch (BufferUnderflowException e) {
      // The exception below reports this case too.
    }
    throw new GleanerException(
        ErrorKind.INVARIANT_BROKEN, "the ledger holds a " + what + " that cannot be read");
  }

  /** Writes a four-byte length followed by the bytes. */
  static ByteBuffer put(ByteBuffer out, Bytes value) {
    return out.putInt(value.size()).put(value.array());
  }

  static byte[] written(ByteBuffer out) {
    byte[] blob = new byte[out.flip().remaining()];
    out.get(blob);
    return blob;
  }

  /** Reads a four-byte length followed by that many bytes. */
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
