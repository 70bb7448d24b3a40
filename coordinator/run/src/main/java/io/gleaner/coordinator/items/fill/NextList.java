package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads an updated input list and skips the items that are already done. The remaining items become
 * the next Job of the same name, which inherits the results. If an item occurs several times, it is
 * skipped as many times as it was done.
 */
public final class NextList implements ItemCursor {
  private final ItemCursor list;
  private final @Nullable KeyColumn key;
  private final Predicate<WorkItem> mustRepeat;
  private final KnownItems done = new KnownItems();
  private final KnownItems failures = new KnownItems();

  /** The indexes of the done results that belonged to the previous list. */
  private final BitSet before;

  private final BitSet standing = new BitSet();
  private long left;
  private long failed;
  private long repeated;

  private NextList(
      JobFiles files,
      ResultLog results,
      ItemCursor list,
      @Nullable KeyColumn key,
      Predicate<WorkItem> mustRepeat) {
    this.mustRepeat = mustRepeat;
    this.key = key;
    this.list = list;
    EarlierResults earlier = results.earlier();
    before = (BitSet) earlier.standing().clone();
    // The file of digests is faster to read than the results, and covers earlier versions of the
    // list. It always holds digests of whole items, because the next list may use another key.
    KnownItems wholes = key == null ? done : new KnownItems();
    try (AppendChannel known = new AppendChannel(files.known())) {
      long there = wholes.read(known.channel(), earlier.count());
      known.truncate(there);
      results.items(
          there == 0 || key != null ? 0 : earlier.bytes(),
          (whole, index, isDone) -> {
            Bytes item = key == null ? whole : key.of(whole).orElse(whole);
            if (isDone) {
              if (there == 0 || index >= earlier.count()) {
                known.append(wholes.add(whole, index));
              }
              if (key != null) {
                byte[] unused = done.add(item, index);
              }
              before.set(index, index >= earlier.count() || earlier.standing().get(index));
            } else {
              byte[] unused = failures.add(item, index);
            }
          });
      known.sync();
    } catch (IOException e) {
      throw FileErrors.reading(files.known(), e);
    }
  }

  /**
   * How an updated list compares with the results so far.
   *
   * @param done how many of its items are already done
   * @param left how many of its items remain to be run
   * @param failed how many of the remaining items failed permanently before
   * @param gone how many done items of the previous list are not in this one
   * @param repeated how many of the remaining items were done, but must be done again
   */
  public record Difference(long done, long left, long failed, long gone, long repeated) {
    /**
     * Returns a summary for the user. If {@code whole}, every item of the previous list had
     * finished, so the remaining items are called new.
     */
    public String sentence(boolean whole) {
      List<String> parts = new ArrayList<>();
      parts.add(Texts.count(done, "item") + (done == 1 ? " was" : " were") + " done before");
      long others = left - failed - repeated;
      String what = whole ? " new" : " left";
      if (others > 0 || failed + repeated == 0) {
        parts.add((others == 0 ? "nothing is" : are(others)) + what);
      }
      if (failed > 0) {
        parts.add(are(failed) + " tried again after a failure");
      }
      if (repeated > 0) {
        parts.add(are(repeated) + " redone for --when-newer");
      }
      if (gone > 0) {
        parts.add(are(gone) + " gone from the list");
      }
      String order =
          repeated > 0 && done > 0
              ? " Redone items get new numbers, and come last in tables and in gleaner results -k."
              : "";
      return String.join(", ", parts) + "." + order;
    }

    private static String are(long number) {
      return Texts.number(number) + (number == 1 ? " is" : " are");
    }
  }

  /**
   * Reads and closes a list, and saves the items that the current Job has not done as the input of
   * the next Job. The current Job is unchanged until this method returns. Without a key, items are
   * compared by all their bytes.
   *
   * @param mustRepeat selects the items that the next Job gets even if they were done
   */
  public static Difference leave(
      JobFiles files,
      Results results,
      ItemCursor list,
      @Nullable KeyColumn key,
      Predicate<WorkItem> mustRepeat) {
    NextList next = new NextList(files, results.log(), list, key, mustRepeat);
    try (Spool spool = new Spool(files.nextItems()).record(next);
        ItemCursor items = spool.items()) {
      while (items.next() != null) {
        next.left++;
      }
    }
    files.leave(results.log().toNext(files.shownBytes(), next.standing));
    next.before.andNot(next.standing);
    return new Difference(
        next.standing.cardinality(),
        next.left,
        next.failed,
        next.before.cardinality(),
        next.repeated);
  }

  @Override
  public @Nullable WorkItem next() {
    for (WorkItem item = list.next(); item != null; item = list.next()) {
      Bytes name = key == null ? item.body() : key.require(item);
      int index = done.take(name);
      if (index < 0) {
        failed += failures.take(name) < 0 ? 0 : 1;
        return new WorkItem(left, item.body());
      }
      if (mustRepeat.test(item)) {
        before.clear(index);
        repeated++;
        return new WorkItem(left, item.body());
      }
      standing.set(index);
    }
    return null;
  }

  @Override
  public void close() {
    list.close();
  }

  /**
   * A multiset of items, identified by 128 bits of their SHA-256. A million items take about 30 MB,
   * whatever their length. Each of several equal items can be taken once. All items must be added
   * before the first is taken. Not thread-safe.
   */
  static final class KnownItems {
    private static final int DIGEST = 2 * Long.BYTES;
    private static final int RECORD = DIGEST + Integer.BYTES;

    private long[] digests = new long[2 << 10];
    private int[] indexes = new int[1 << 10];
    private int count;

    /**
     * The chains of the hash table. The first {@code count} entries link each item to the previous
     * one in its bucket, and the rest point to the last item of each bucket. A chain ends with -1.
     */
    private int[] before = {};

    /**
     * Adds an item with its index, and returns the record that {@link #read} can load from a file.
     */
    public byte[] add(Bytes item, int index) {
      ByteBuffer record = ByteBuffer.allocate(RECORD);
      record.put(ItemDigest.sha256(item), 0, DIGEST).putInt(index).flip();
      add(record);
      return record.array();
    }

    /**
     * Loads records from a file up to the first whose index is not less than {@code below}. Returns
     * the byte offset at which it stopped.
     */
    public long read(FileChannel file, long below) throws IOException {
      ByteBuffer some = ByteBuffer.allocate(RECORD << 12);
      long at = 0;
      while (file.read(some.clear(), at) >= RECORD) {
        some.flip();
        while (some.remaining() >= RECORD) {
          if (some.getInt(some.position() + DIGEST) >= below) {
            return at;
          }
          add(some);
          at += RECORD;
        }
      }
      return at;
    }

    private void add(ByteBuffer record) {
      if (count == indexes.length) {
        digests = Arrays.copyOf(digests, 4 * count);
        indexes = Arrays.copyOf(indexes, 2 * count);
      }
      digests[2 * count] = record.getLong();
      digests[2 * count + 1] = record.getLong();
      indexes[count] = record.getInt();
      count++;
    }

    /**
     * Removes an equal item and returns its index, or returns -1 if there is none. Among equal
     * items, the last one added is taken first.
     */
    public int take(Bytes item) {
      if (before.length == 0) {
        link();
      }
      ByteBuffer digest = ByteBuffer.wrap(ItemDigest.sha256(item));
      long first = digest.getLong();
      long second = digest.getLong();
      int after = chain(first);
      for (int at = before[after]; at >= 0; at = before[at]) {
        if (digests[2 * at] == first && digests[2 * at + 1] == second) {
          before[after] = before[at];
          return indexes[at];
        }
        after = at;
      }
      return -1;
    }

    private void link() {
      before = new int[count + indexes.length];
      Arrays.fill(before, -1);
      for (int at = 0; at < count; at++) {
        int chain = chain(digests[2 * at]);
        before[at] = before[chain];
        before[chain] = at;
      }
    }

    /** Returns the array position of a digest's bucket. The number of buckets is a power of two. */
    private int chain(long digest) {
      return count + ((int) digest & (indexes.length - 1));
    }
  }
}
