package io.gleaner.worker.transfer;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.settings.SendSettings;
import io.gleaner.transfer.FileRecord;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.TransferWindow;
import io.gleaner.worker.checkpoint.InputVersions;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Asks the coordinator for the versions of {@code --send-input} files before they are copied. */
public record SentVersions(SendSettings settings, Supplier<ByteStreams> streams)
    implements InputVersions {
  /**
   * Returns the version that the coordinator sees of an item's file. It is empty if the file is
   * never copied to this worker, or if the coordinator cannot read it.
   *
   * @throws java.io.InterruptedIOException if the attempt was stopped meanwhile
   */
  @Override
  public Optional<Long> of(WorkItem item, Bytes name, BooleanSupplier stopped) throws IOException {
    int position = position(settings, item, name);
    if (position < 0 || item.body().size() > FileRequest.MAX_ITEM_BYTES) {
      return Optional.empty();
    }
    Reply reply = new Reply();
    try {
      new Download(streams.get(), new TransferWindow(), silence -> stopped.getAsBoolean())
          .fetch(new FileRequest(item, position, FileRequest.VERSION_WANTED, true), reply);
    } catch (Download.RefusedException e) {
      // The attempt reports it when it fetches the file.
    }
    return Optional.of(reply.text).filter(text -> !text.isEmpty()).map(Long::valueOf);
  }

  /** Returns a file's position among an item's sent inputs, or -1 if it is never copied. */
  static int position(SendSettings settings, WorkItem item, Bytes name) {
    try {
      return settings.sharedFolder() && new SentPath(name).isInside()
          ? -1
          : settings.inputsOf(item).indexOf(name);
    } catch (GleanerException lacksColumn) {
      return -1;
    }
  }

  private static final class Reply implements FileRecord.Receiver {
    private String text = "";

    @Override
    public void accept(FileRecord record) {
      text = record.bytes().text();
    }

    @Override
    public void reset() {}
  }
}
