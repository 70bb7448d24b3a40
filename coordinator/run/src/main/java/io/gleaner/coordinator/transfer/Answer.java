package io.gleaner.coordinator.transfer;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileDigests;
import io.gleaner.disk.FileStamp;
import io.gleaner.disk.FileTree;
import io.gleaner.item.Bytes;
import io.gleaner.transfer.FileRecord;
import io.gleaner.transfer.FileRecord.Kind;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.TreeRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Produces the records that answer one request, a piece at a time. Not thread-safe. */
final class Answer implements AutoCloseable {
  /**
   * A record is started only if the piece has this much room, which is enough for any name or
   * message.
   */
  private static final int MIN_ROOM = 64 * 1024;

  private final Path root;
  private final FileRequest request;
  private @Nullable FileRecord refusal;
  private @Nullable TreeRecords records;
  private boolean ended;

  /** Creates the answer that sends a file or a folder, unless the worker has it already. */
  Answer(Path root, FileRequest request) {
    this.root = root;
    this.request = request;
  }

  /** Returns the answer that refuses a request. */
  static Answer refusing(String reason) {
    Answer answer = new Answer(Path.of(""), new FileRequest(null, 0, "", false));
    answer.refusal = FileRecord.error(reason);
    return answer;
  }

  /**
   * Returns the next piece, which is empty after the last. It is assembled in the buffer, and then
   * copied.
   */
  Bytes nextPiece(ByteBuffer buffer) {
    buffer.clear();
    while (!ended && buffer.remaining() >= MIN_ROOM) {
      FileRecord record;
      try {
        record = nextRecord(buffer.remaining() - FileRecord.HEADER_BYTES);
      } catch (IOException e) {
        String where =
            e instanceof FileSystemException inner
                    && inner.getFile() != null
                    && !inner.getFile().equals(root.toString())
                ? inner.getFile() + ": "
                : "";
        record = FileRecord.error(where + DiskSpace.reason(e));
      }
      record.writeTo(buffer);
      ended = record.isLast();
    }
    byte[] piece = new byte[buffer.flip().remaining()];
    buffer.get(piece);
    return Bytes.wrap(piece);
  }

  private FileRecord nextRecord(int maxBytes) throws IOException {
    if (refusal != null) {
      return refusal;
    }
    if (records == null) {
      records = new TreeRecords(new FileTree(root));
      String seen = request.signature();
      if (seen.equals(FileRequest.VERSION_WANTED)) {
        FileStamp stamp = FileStamp.of(root);
        return FileRecord.of(
            Kind.NOT_NEEDED, Bytes.utf8(stamp == null ? "" : Long.toString(stamp.version())));
      }
      if (request.existenceOnly()
          || (!seen.isEmpty() && seen.equals(FileDigests.signature(root)))) {
        return FileRecord.of(Kind.NOT_NEEDED, Bytes.EMPTY);
      }
    }
    return records.next(maxBytes);
  }

  @Override
  public void close() {
    if (records != null) {
      records.close();
    }
  }
}
