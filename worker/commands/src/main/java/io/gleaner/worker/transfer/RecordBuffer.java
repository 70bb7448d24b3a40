package io.gleaner.worker.transfer;

import io.gleaner.item.Bytes;
import io.gleaner.transfer.FileRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reassembles records from bytes that were cut at arbitrary places. Not thread-safe. */
final class RecordBuffer {
  private ByteBuffer unread = ByteBuffer.allocate(0);

  /** Adds the next bytes. Call it only after {@link #next} has returned null. */
  void add(Bytes bytes) {
    int total = unread.remaining() + bytes.size();
    if (total > unread.capacity()) {
      unread = ByteBuffer.allocate(total).put(unread);
    } else {
      unread.compact();
    }
    unread.put(bytes.array()).flip();
  }

  /** Returns the next record, or null if a part of it is still missing. */
  @Nullable FileRecord next() throws IOException {
    return FileRecord.isCutShort(unread) ? null : FileRecord.readFrom(unread);
  }
}
