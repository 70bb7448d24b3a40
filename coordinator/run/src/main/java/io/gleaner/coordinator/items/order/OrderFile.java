package io.gleaner.coordinator.items.order;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.BadCells;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A reader of the stored order of a Job's items. The file has a header, the weights in the order of
 * the input, and the items in the order of their starts. It appears whole or not at all. Not
 * thread-safe.
 */
public final class OrderFile implements ItemCursor {
  private static final int VERSION = 1;
  private static final int DIGEST_BYTES = 16;
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + DIGEST_BYTES + 1;
  private static final long MAX_RUN_BYTES = 8L << 20;

  private final Path path;
  private final FileChannel channel;
  private final HighWaterMark input;
  private final boolean seconds;
  private final RecordReader weights;
  private final RecordReader items;
  private long itemsRead;

  private OrderFile(Path path, FileChannel channel) throws IOException {
    this.path = path;
    this.channel = channel;
    this.weights = new RecordReader(channel, 0);
    ByteBuffer header = weights.read(HEADER_BYTES);
    if (header.getInt() != VERSION) {
      throw new IOException("it was not written by this version of Gleaner");
    }
    byte[] digest = new byte[DIGEST_BYTES];
    header.get(digest);
    this.input = new HighWaterMark(header.getLong(), Bytes.wrap(digest).latin1());
    this.seconds = header.get() != 0;
    this.items = new RecordReader(channel, weightOffset(input.items()));
  }

  /** Opens a stored order at its first item. */
  public static OrderFile open(Path path) {
    try {
      FileChannel channel = FileChannel.open(path);
      try {
        return new OrderFile(path, channel);
      } catch (IOException e) {
        channel.close();
        throw e;
      }
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }

  /** Sorts a list that belongs to no Job. The result takes disk space until it is closed. */
  public static OrderFile temporary(ItemCursor list, StartOrder order) {
    try {
      AppendChannel file =
          OwnPath.createTempFile("gleaner-order").openAndDelete(AppendChannel::new);
      try {
        OwnPath scratch = OwnPath.createTempFile("gleaner-sorting");
        sortInto(file, scratch, list, new Weigher(order, 0), pause -> true);
        return new OrderFile(file.path(), file.channel());
      } catch (IOException | RuntimeException e) {
        file.close();
        throw e;
      }
    } catch (IOException e) {
      throw FileErrors.writing("a temporary file for sorting", e);
    }
  }

  /** Sorts a whole list, stores it durably, and returns the list's length and checksum. */
  static HighWaterMark write(JobFiles files, ItemCursor list, Weigher weigher, StopToken stop) {
    Path path = files.order();
    OwnPath folder = files.folder().own();
    try (DraftFile draft = DraftFile.at(folder.child("sorting-" + path.getFileName()), path);
        AppendChannel file = new AppendChannel(draft.path())) {
      OwnPath scratch = folder.child("sorting-runs-" + path.getFileName());
      HighWaterMark input = sortInto(file, scratch, list, weigher, stop);
      file.sync();
      draft.commitDurably();
      return input;
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    }
  }

  private static HighWaterMark sortInto(
      AppendChannel file, OwnPath scratch, ItemCursor list, Weigher weigher, StopToken stop)
      throws IOException {
    try (ExternalSort sort = new ExternalSort(scratch, MAX_RUN_BYTES)) {
      file.append(new byte[HEADER_BYTES]);
      ItemDigest digest = new ItemDigest();
      BadCells bad = new BadCells();
      for (WorkItem item = list.next(); item != null; item = list.next()) {
        stop.goOnOrThrow(Duration.ZERO);
        GleanerException.refuseIf(
            item.index() >= LedgerSpec.MAX_ITEMS,
            "The input has too many items for one job: split it among several.");
        double weight;
        try {
          weight = weigher.weigh(item, stop);
        } catch (GleanerException e) {
          bad.add(e);
          continue;
        }
        SortRecords.writeWeight(file, weight);
        sort.add(item, weight);
        digest.add(item.body());
      }
      bad.throwIfAny();
      for (WorkItem item = sort.poll(); item != null; item = sort.poll()) {
        stop.goOnOrThrow(Duration.ZERO);
        SortRecords.writeItem(file, item);
      }
      file.overwrite(0, header(digest.mark(), weigher.readsSeconds()));
      return digest.mark();
    }
  }

  private static byte[] header(HighWaterMark input, boolean seconds) {
    return ByteBuffer.allocate(HEADER_BYTES)
        .putInt(VERSION)
        .put(Bytes.latin1(input.digest()).array())
        .putLong(input.items())
        .put((byte) (seconds ? 1 : 0))
        .array();
  }

  private static long weightOffset(long index) {
    return HEADER_BYTES + index * Double.BYTES;
  }

  /** Returns the length and the checksum of the list that was sorted. */
  public HighWaterMark input() {
    return input;
  }

  /** Returns whether the weights are durations in seconds. */
  public boolean hasSeconds() {
    return seconds;
  }

  /** Returns the weight of the item that has this index in the input. */
  public double weight(long index) {
    try {
      weights.seek(weightOffset(index));
      return SortRecords.readWeight(weights);
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }

  @Override
  public @Nullable WorkItem next() {
    try {
      return itemsRead++ < input.items() ? SortRecords.readItem(items) : null;
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }
}
