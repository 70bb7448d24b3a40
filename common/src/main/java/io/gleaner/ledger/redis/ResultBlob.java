package io.gleaner.ledger.redis;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.ItemResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Results in the ledger, one of an item or all of a chunk: how many, what they count towards the
 * limit on waiting ones, the worker's id; then of each index, item, attempt, done, exit code,
 * start, duration, output, error, and a file's name and content. Index and start count from those
 * before.
 *
 * @param packed whether there are several: then numbers are varints, since Redis' time goes by the
 *     byte. One alone has fixed widths, for the scripts, which add the item's earlier attempts
 */
record ResultBlob(ByteBuffer buffer, boolean packed) {
  /** What a result counts beside its item, output, error and file: more than its numbers take. */
  private static final int OVERHEAD = 64;

  static byte[] of(String worker, List<Commit> commits) {
    long weight = 0;
    for (Commit commit : commits) {
      AttemptOutcome outcome = commit.outcome();
      long error = Bytes.utf8(outcome.error()).size();
      weight +=
          OVERHEAD + error + commit.item().size() + outcome.output().size() + outcome.file().size();
    }
    Bytes id = Bytes.utf8(worker);
    ByteBuffer buffer = ByteBuffer.allocate(Math.toIntExact(OVERHEAD + id.size() + weight));
    buffer.putInt(commits.size()).putInt((int) weight);
    ResultBlob out = new ResultBlob(buffer, commits.size() > 1).put(id);
    long index = 0;
    long start = 0;
    for (Commit commit : commits) {
      AttemptOutcome outcome = commit.outcome();
      out.put(commit.grant().index() - index, Long.BYTES).put(commit.item());
      out.put(commit.attempt(), Integer.BYTES);
      buffer.put((byte) (outcome.kind() == AttemptOutcome.Kind.DONE ? 1 : 0));
      out.put(outcome.exitCode(), Integer.BYTES);
      out.put(outcome.startedAt() - start, Long.BYTES).put(outcome.durationMillis(), Long.BYTES);
      out.put(outcome.output()).put(Bytes.utf8(outcome.error()));
      out.put(outcome.file().name()).put(outcome.file().content());
      index = commit.grant().index();
      start = outcome.startedAt();
    }
    return LedgerBlobs.written(buffer);
  }

  /** How many results a value holds; one that is spoilt is refused when it is read. */
  static int count(byte[] blob) {
    return blob.length < Integer.BYTES ? 0 : ByteBuffer.wrap(blob).getInt();
  }

  /** Of neighbours, each read in its turn: all at once would outlive the young generation. */
  static Stream<ItemResult> results(long first, List<byte[]> blobs) {
    AtomicLong next = new AtomicLong(first);
    return blobs.stream()
        .mapMulti(
            (blob, reader) -> {
              List<ItemResult> results = results(next.get(), blob);
              next.addAndGet(results.size());
              results.forEach(reader);
            });
  }

  /** The results of one value; the first one's number, its place among all, is not in there. */
  static List<ItemResult> results(long number, byte[] blob) {
    return LedgerBlobs.read("result", blob, buffer -> results(number, buffer));
  }

  private static List<ItemResult> results(long number, ByteBuffer buffer) {
    int count = buffer.getInt();
    buffer.getInt();
    ResultBlob in = new ResultBlob(buffer, count > 1);
    String worker = in.bytes().text();
    List<ItemResult> results = new ArrayList<>();
    long index = 0;
    long start = 0;
    while (results.size() < count) {
      ItemResult result =
          new ItemResult(
              number + results.size(),
              index + in.number(Long.BYTES),
              in.bytes(),
              (int) in.number(Integer.BYTES),
              worker,
              buffer.get() == 1,
              (int) in.number(Integer.BYTES),
              start + in.number(Long.BYTES),
              in.number(Long.BYTES),
              in.bytes(),
              in.bytes().text(),
              new OutputFile(in.bytes(), in.bytes()),
              in.packed ? List.of() : LedgerBlobs.failures(buffer));
      results.add(result);
      index = result.index();
      start = result.startedAt();
    }
    return results;
  }

  private ResultBlob put(Bytes value) {
    put(value.size(), Integer.BYTES).buffer.put(value.array());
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
