package io.gleaner.coordinator.items.order;

import io.gleaner.disk.AppendChannel;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Encodes the weights and items in the files of a sort. */
final class SortRecords {
  /** An item's index, the length of its body, and a checksum of the index and the body. */
  private static final int HEAD_BYTES = 3 * Integer.BYTES;

  private SortRecords() {}

  static void writeWeight(AppendChannel file, double weight) {
    file.append(ByteBuffer.allocate(Double.BYTES).putDouble(weight).array());
  }

  static double readWeight(RecordReader file) throws IOException {
    return file.read(Double.BYTES).getDouble();
  }

  static void writeItem(AppendChannel file, WorkItem item) {
    ByteBuffer head =
        ByteBuffer.allocate(HEAD_BYTES)
            .putInt(Math.toIntExact(item.index()))
            .putInt(item.body().size())
            .putInt(checksum(item));
    file.append(head.array(), item.body().array());
  }

  static WorkItem readItem(RecordReader file) throws IOException {
    ByteBuffer head = file.read(HEAD_BYTES);
    int index = head.getInt();
    WorkItem item = new WorkItem(index, Bytes.wrap(file.read(head.getInt()).array()));
    if (checksum(item) != head.getInt()) {
      throw RecordReader.damaged();
    }
    return item;
  }

  private static int checksum(WorkItem item) {
    CRC32C sum = new CRC32C();
    sum.update(item.body().array());
    return (int) (sum.getValue() ^ item.index());
  }
}
