package io.gleaner.coordinator.fill;

import io.gleaner.coordinator.durable.AppendChannel;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Another version of a Job's list, without the items that are done: what is left of it is the next
 * Job of the name, which takes the results over. An item that occurs several times is done as often
 * as it was done.
 */
public final class NextList implements ItemCursor {
  private final ItemCursor list;
  private final @Nullable KeyColumn key;
  private final KnownItems done = new KnownItems();
  private final KnownItems failures = new KnownItems();

  /** Which outcomes have counted so far, and which of all do from now on. */
  private final BitSet before;

  private final BitSet standing = new BitSet();
  private long left;
  private long failed;

  private NextList(JobFiles files, ResultLog results, ItemCursor list, @Nullable KeyColumn key) {
    this.key = key;
    this.list = list;
    EarlierResults earlier = results.earlier();
    before = (BitSet) earlier.standing().clone();
    // It is quicker to read than the results, and has what earlier versions have done.
    // Of whole items, always: the next list may have another key.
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
   * What a list has come to.
   *
   * @param failed those left that have failed for good before
   * @param gone items of the last list that were done and are not in this one
   */
  public record Difference(long done, long left, long failed, long gone) {
    /** Says so. If {@code whole}, all of the last list had ended, and what is left is new. */
    public String sentence(boolean whole) {
      List<String> parts = new ArrayList<>();
      parts.add(Texts.count(done, "item") + (done == 1 ? " was" : " were") + " done before");
      long others = left - failed;
      String what = whole ? " new" : " left";
      if (others > 0 || failed == 0) {
        parts.add((others == 0 ? "nothing is" : are(others)) + what);
      }
      if (failed > 0) {
        parts.add(are(failed) + " tried again after a failure");
      }
      if (gone > 0) {
        parts.add(are(gone) + " gone from the list");
      }
      return String.join(", ", parts) + ".";
    }

    private static String are(long number) {
      return Texts.number(number) + (number == 1 ? " is" : " are");
    }
  }

  /**
   * Reads and closes a list, and leaves to the next Job what the present one has not done of it.
   * Until this returns, nothing of the present one has changed. Without a key, items are known by
   * all their bytes.
   */
  public static Difference leave(
      JobFiles files, Results results, ItemCursor list, @Nullable KeyColumn key) {
    NextList next = new NextList(files, results.log(), list, key);
    try (Spool spool = new Spool(files.nextItems()).record(next);
        ItemCursor items = spool.items()) {
      while (items.next() != null) {
        next.left++;
      }
    }
    files.leave(results.log().toNext(files.shownBytes(), next.standing));
    next.before.andNot(next.standing);
    return new Difference(
        next.standing.cardinality(), next.left, next.failed, next.before.cardinality());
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
      standing.set(index);
    }
    return null;
  }

  @Override
  public void close() {
    list.close();
  }

  /**
   * Finds items again by 128 bits of their SHA-256: a million take some 30 MB, however long they
   * are. Equal items are items of their own, each found once. All are added before the first is
   * taken. Not thread-safe.
   */
  static final class KnownItems {
    private static final int DIGEST = 2 * Long.BYTES;
    private static final int RECORD = DIGEST + Integer.BYTES;

    private long[] digests = new long[2 << 10];
    private int[] indexes = new int[1 << 10];
    private int count;

    /** The item before each in its chain, and behind them the last one of each chain. */
    private int[] before = {};

    /** Takes an item in, with an index to know it by. Returns both as {@link #read} takes them. */
    public byte[] add(Bytes item, int index) {
      ByteBuffer record = ByteBuffer.allocate(RECORD);
      record.put(ItemDigest.sha256(item), 0, DIGEST).putInt(index).flip();
      add(record);
      return record.array();
    }

    /** Takes in a file up to the first index not below a limit, and returns where that is. */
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

    /** The index of an equal item, of several the last one's, which is then forgotten; or -1. */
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

    /** There are as many as a power of two. */
    private int chain(long digest) {
      return count + ((int) digest & (indexes.length - 1));
    }
  }
}
