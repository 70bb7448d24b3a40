package io.gleaner.ledger.redis;

import io.gleaner.item.AttemptId;
import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.ResourceUsage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Encodes and decodes a stored result value, which holds the result of one item or all results of a
 * chunk.
 *
 * <p>The header has the number of results, the bytes that they count towards the limit on
 * uncollected results, and their {@link Origin}. Each result then has its index, item, attempt,
 * done flag, exit code, start time, duration, output, error, and the output file's name and
 * content. The index and the start time are stored as differences from the previous result. The
 * done flag is the lowest bit of its byte. Further bits say that the output, or the file's content,
 * is large, and that its field holds its size and the name of its stream. Another says that the
 * peak memory and the CPU time follow the file, each plus 1.
 *
 * @param packed true if the value has several results. Numbers are then varints, because Redis
 *     takes time in proportion to the size. A single result has fixed-width numbers, so that the
 *     scripts can read it and append the item's earlier attempts.
 */
record ResultBlob(ByteBuffer buffer, boolean packed) {
  /**
   * The bytes counted for each result in addition to its item, output, error and file. This is more
   * than its numeric fields take.
   */
  private static final int OVERHEAD = 64;

  private static final int DONE = 1;
  private static final int LARGE_OUTPUT = 2;
  private static final int LARGE_FILE = 4;
  private static final int USAGE = 8;

  /** The most bytes that the two numbers of a usage can take. */
  private static final int USAGE_BYTES = 20;

  static byte[] of(Origin origin, List<Commit> commits) {
    long weight = 0;
    long references = 0;
    for (Commit commit : commits) {
      AttemptOutcome outcome = commit.outcome();
      long error = error(outcome).size();
      weight +=
          OVERHEAD + error + commit.item().size() + outcome.output().size() + outcome.file().size();
      references += reference(outcome.large()).size() + reference(outcome.file().large()).size();
    }
    Bytes id = Bytes.utf8(origin.text());
    ByteBuffer buffer =
        ByteBuffer.allocate(
            Math.toIntExact(
                OVERHEAD + id.size() + weight + references + (long) USAGE_BYTES * commits.size()));
    buffer.putInt(commits.size()).putInt((int) weight);
    ResultBlob out = new ResultBlob(buffer, commits.size() > 1).put(id);
    long index = 0;
    long start = 0;
    for (Commit commit : commits) {
      AttemptOutcome outcome = commit.outcome();
      out.put(commit.grant().index() - index, Long.BYTES).put(commit.item());
      out.put(commit.attempt(), Integer.BYTES);
      boolean largeOutput = outcome.large().isThere();
      boolean largeFile = outcome.file().large().isThere();
      int flags = outcome.kind() == AttemptOutcome.Kind.DONE ? DONE : 0;
      ResourceUsage usage = outcome.usage();
      flags |= usage.isKnown() ? USAGE : 0;
      buffer.put((byte) (flags | (largeOutput ? LARGE_OUTPUT : 0) | (largeFile ? LARGE_FILE : 0)));
      out.put(outcome.exitCode(), Integer.BYTES);
      out.put(outcome.startedAt() - start, Long.BYTES).put(outcome.durationMillis(), Long.BYTES);
      out.put(largeOutput ? reference(outcome.large()) : outcome.output());
      out.put(error(outcome)).put(outcome.file().name());
      out.put(largeFile ? reference(outcome.file().large()) : outcome.file().content());
      if (usage.isKnown()) {
        out.put(usage.peakMemoryBytes() + 1, Long.BYTES).put(usage.cpuMillis() + 1, Long.BYTES);
      }
      index = commit.grant().index();
      start = outcome.startedAt();
    }
    return LedgerBlobs.written(buffer);
  }

  /**
   * Returns the number of results in a value, without validating it. A corrupt value is rejected
   * later, when it is decoded.
   */
  static int count(byte[] blob) {
    return blob.length < Integer.BYTES ? 0 : ByteBuffer.wrap(blob).getInt();
  }

  /**
   * Decodes consecutive values, numbering their results from {@code first}. Each value is decoded
   * only when the stream reaches it, because results that were all decoded at once would outlive
   * the garbage collector's young generation.
   */
  static Stream<ItemResult> results(long first, List<byte[]> blobs) {
    AtomicLong next = new AtomicLong(first);
    return blobs.stream()
        .mapMulti((blob, reader) -> {
          List<ItemResult> results = results(next.get(), blob);
          next.addAndGet(results.size());
          results.forEach(reader);
        });
  }

  /**
   * Decodes the results in one value. The caller supplies the first result's number, because the
   * value does not store it.
   */
  static List<ItemResult> results(long number, byte[] blob) {
    return LedgerBlobs.read("result", blob, buffer -> results(number, buffer));
  }

  private static List<ItemResult> results(long number, ByteBuffer buffer) {
    int count = buffer.getInt();
    buffer.getInt();
    ResultBlob in = new ResultBlob(buffer, count > 1);
    Origin origin = Origin.parse(in.bytes().text());
    List<ItemResult> results = new ArrayList<>();
    long index = 0;
    long start = 0;
    while (results.size() < count) {
      index += in.number(Long.BYTES);
      Bytes item = in.bytes();
      int attempt = (int) in.number(Integer.BYTES);
      int flags = buffer.get();
      int exitCode = (int) in.number(Integer.BYTES);
      start += in.number(Long.BYTES);
      long millis = in.number(Long.BYTES);
      Bytes output = in.bytes();
      String error = in.bytes().text();
      Bytes name = in.bytes();
      Bytes content = in.bytes();
      ResourceUsage usage =
          (flags & USAGE) == 0
              ? ResourceUsage.UNKNOWN
              : new ResourceUsage(in.number(Long.BYTES) - 1, in.number(Long.BYTES) - 1);
      boolean largeOutput = (flags & LARGE_OUTPUT) != 0;
      results.add(
          new ItemResult(
              number + results.size(),
              index,
              item,
              attempt,
              origin.worker(),
              origin.host(),
              (flags & DONE) != 0,
              exitCode,
              start,
              millis,
              largeOutput ? Bytes.EMPTY : output,
              error,
              (flags & LARGE_FILE) != 0
                  ? new OutputFile(name, Bytes.EMPTY, referenced(content))
                  : new OutputFile(name, content),
              in.packed ? List.of() : LedgerBlobs.failures(buffer),
              largeOutput ? referenced(output) : LargeOutput.NONE,
              usage));
    }
    return results;
  }

  private static Bytes error(AttemptOutcome outcome) {
    return outcome.error().isEmpty() ? Bytes.EMPTY : Bytes.utf8(outcome.error());
  }

  private static Bytes reference(LargeOutput large) {
    return large.isThere() ? Bytes.latin1(large.size() + " " + large.name()) : Bytes.EMPTY;
  }

  private static LargeOutput referenced(Bytes reference) {
    String[] parts = reference.latin1().split(" ", 2);
    if (parts.length < 2
        || !parts[0].matches("[1-9][0-9]{0,17}")
        || AttemptId.of(parts[1]).isEmpty()) {
      throw new BufferUnderflowException();
    }
    return new LargeOutput(parts[1], Long.parseLong(parts[0]));
  }

  private ResultBlob put(Bytes value) {
    put(value.size(), Integer.BYTES);
    if (value.size() > 0) {
      buffer.put(value.array());
    }
    return this;
  }

  private ResultBlob put(long number, int width) {
    if (packed) {
      long rest = number;
      for (; rest >>> 7 != 0; rest >>>= 7) {
        buffer.put((byte) (rest | 0x80));
      }
      buffer.put((byte) rest);
    } else if (width == Long.BYTES) {
      buffer.putLong(number);
    } else {
      buffer.putInt((int) number);
    }
    return this;
  }

  private Bytes bytes() {
    return LedgerBlobs.bytes(buffer, (int) number(Integer.BYTES));
  }

  private long number(int width) {
    if (!packed) {
      return width == Long.BYTES ? buffer.getLong() : buffer.getInt();
    }
    long number = 0;
    for (int shift = 0, next = -1; next < 0; shift += 7) {
      next = buffer.get();
      number |= (next & 0x7fL) << shift;
    }
    return number;
  }
}
