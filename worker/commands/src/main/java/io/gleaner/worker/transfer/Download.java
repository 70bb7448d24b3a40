package io.gleaner.worker.transfer;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.transfer.FileRecord;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.StreamReplies;
import io.gleaner.transfer.TransferWindow;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks the coordinator for a file or a folder, and passes on the records of its answer. If the
 * answer is interrupted, because Redis or the coordinator has restarted, it begins again.
 */
public final class Download {
  private static final long MAX_PAUSE_MILLIS = 100;

  /** The coordinator cannot send the path. The message says why. */
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedException(String reason) {
      super(reason);
    }
  }

  private final ByteStreams streams;
  private final TransferWindow window;
  private final Predicate<Duration> giveUp;
  private long lastProgress = System.nanoTime();
  private long pauseMillis;

  /**
   * Creates a download.
   *
   * @param window is shared by the downloads that may run at the same time
   * @param giveUp is asked often whether to stop, and is given the time since anything arrived
   */
  Download(ByteStreams streams, TransferWindow window, Predicate<Duration> giveUp) {
    this.window = window;
    this.streams = streams;
    this.giveUp = giveUp;
  }

  /**
   * Returns true once the whole copy has been received, or false if the worker needs none.
   *
   * @throws InterruptedIOException if the download was given up
   */
  boolean fetch(FileRequest request, FileRecord.Receiver receiver) throws IOException {
    progress();
    while (true) {
      // Requests are served in the order of their names.
      String id =
          String.format(
              Locale.ROOT,
              "%019d-%s",
              request.item() == null ? 0 : request.item().index(),
              UUID.randomUUID());
      try (AnswerReader answer = new AnswerReader(streams, window, id, request, this::isGivenUp)) {
        FileRecord last = receive(answer, receiver);
        if (last != null && last.kind() == FileRecord.Kind.ERROR) {
          throw new RefusedException(last.bytes().text());
        }
        if (last != null) {
          return last.kind() == FileRecord.Kind.END;
        }
      } catch (GleanerException e) {
        throw new IOException(e.getMessage(), e);
      } finally {
        receiver.reset();
      }
      pause();
    }
  }

  /** Returns the last record of the answer, or null if the answer was interrupted. */
  private @Nullable FileRecord receive(AnswerReader answer, FileRecord.Receiver receiver)
      throws IOException {
    RecordBuffer records = new RecordBuffer();
    for (Bytes bytes = answer.next(); bytes != null; bytes = answer.next()) {
      records.add(bytes);
      for (FileRecord record = records.next(); record != null; record = records.next()) {
        if (record.kind() != FileRecord.Kind.ERROR) {
          receiver.accept(record);
        }
        if (record.isLast()) {
          return record;
        }
      }
      progress();
    }
    return null;
  }

  private void progress() {
    lastProgress = System.nanoTime();
    pauseMillis = 0;
  }

  /** Waits a little, and longer each time that nothing has arrived. */
  void pause() throws InterruptedIOException {
    StreamReplies.requireWanted(this::isGivenUp);
    pauseMillis = Math.min(MAX_PAUSE_MILLIS, pauseMillis + 1 + pauseMillis / 4);
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
  }

  private boolean isGivenUp() {
    return giveUp.test(Duration.ofNanos(System.nanoTime() - lastProgress));
  }
}
