package io.gleaner.coordinator.messages;

import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.queue.SourceQueue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;

/** Holds a large body in a file without a name, so that not even a kill leaves it behind. */
final class SpooledBody implements SourceQueue.LargeBody {
  private static final int PIECE_BYTES = 1 << 16;

  private final AppendChannel file;
  private long fingerprint = Fingerprint.EMPTY;

  /** Creates an empty body on the disk of a message log. */
  SpooledBody(Path log) {
    Path folder = Objects.requireNonNull(log.toAbsolutePath().getParent());
    try {
      file =
          DiskSpace.insist(folder, () -> OwnPath.createTempFile(folder, ".gleaner-body-", ""))
              .openAndDelete(AppendChannel::new);
    } catch (IOException e) {
      throw FileErrors.writing(folder, e);
    }
  }

  @Override
  public void append(byte[] piece) {
    file.append(piece);
    fingerprint = Fingerprint.add(fingerprint, Bytes.wrap(piece));
  }

  @Override
  public long size() {
    return file.length();
  }

  @Override
  public Bytes fingerprint() {
    return Bytes.utf8(Long.toHexString(fingerprint));
  }

  @Override
  public void copyTo(Consumer<byte[]> pieces) {
    file.flush();
    try {
      InputStream in = Channels.newInputStream(file.channel().position(0));
      for (long left = size(); left > 0; left -= PIECE_BYTES) {
        pieces.accept(in.readNBytes(PIECE_BYTES));
      }
    } catch (IOException e) {
      throw FileErrors.reading(file.path(), e);
    }
  }

  @Override
  public void close() {
    file.close();
  }
}
