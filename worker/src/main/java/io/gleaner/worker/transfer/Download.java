package io.gleaner.worker.transfer;

import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.transfer.FileRecord;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.StreamReplies;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the coordinator for a file or a folder, and passes on the records of its answer. If the
 * answer is interrupted, because Redis or the coordinator has restarted, it begins again.
 */
final class Download {
  private static final long MAX_WAITING_REQUEST_BYTES = 16L << 20;
  private static final long MAX_PAUSE_MILLIS = 100;

  /** The coordinator cannot send the path. The message says why. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String reason) {
      super(reason);
    }
  }

  private final ByteStreams streams;
  private final Predicate<Duration> giveUp;
  private long lastProgress = System.nanoTime();
  private long pauseMillis;

  /**
   * Creates a download.
   *
   * @param giveUp is asked often whether to stop, and is given the time since anything arrived
   */
  Download(ByteStreams streams, Predicate<Duration> giveUp) {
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
      try {
        FileRecord last = ask(id, request) ? receive(id, receiver) : null;
        if (last != null && last.kind() == FileRecord.Kind.ERROR) {
          throw new RefusedException(last.bytes().text());
        }
        if (last != null) {
          return last.kind() == FileRecord.Kind.END;
        }
      } finally {
        receiver.reset();
        // The replies are not awaited: the coordinator removes the streams of a silent worker.
        var unusedRequest = streams.remove(FileRequest.requestStream(id));
        var unusedAnswer = streams.remove(FileRequest.answerStream(id));
      }
      pause();
    }
  }

  private boolean ask(String id, FileRequest request) throws IOException {
    String name = FileRequest.requestStream(id);
    return call(() -> streams.append(name, 0, request.encode(), "", MAX_WAITING_REQUEST_BYTES))
            .end()
        > 0;
  }

  /** Returns the last record of the answer, or null if the answer was interrupted. */
  private @Nullable FileRecord receive(String id, FileRecord.Receiver receiver) throws IOException {
    String name = FileRequest.answerStream(id);
    long offset = 0;
    while (true) {
      long from = offset;
      ByteStreams.Slice slice = call(() -> streams.read(name, from, ByteStreams.MAX_PIECE_BYTES));
      if (slice.bytes().size() == 0) {
        if (pauseMillis == MAX_PAUSE_MILLIS
            && call(() -> streams.drop(FileRequest.requestStream(id), 0)).end() == 0) {
          return null;
        }
        pause();
        continue;
      }
      if (slice.offset() != offset) {
        return null;
      }
      offset = slice.end();
      // Dropping first lets the coordinator send more while this piece is written.
      call(() -> streams.drop(name, slice.end()));
      for (ByteBuffer in = ByteBuffer.wrap(slice.bytes().array()); in.hasRemaining(); ) {
        FileRecord record = FileRecord.readFrom(in);
        if (record.kind() != FileRecord.Kind.ERROR) {
          receiver.accept(record);
        }
        if (record.isLast()) {
          return record;
        }
      }
      progress();
    }
  }

  /** Makes a call, and repeats it while the ledger cannot be reached. */
  private <T> T call(Supplier<CompletionStage<T>> request) throws IOException {
    try {
      T reply;
      while ((reply = StreamReplies.await(request.get(), this::isGivenUp)) == null) {
        pause();
      }
      return reply;
    } catch (GleanerException e) {
      throw new IOException(e.getMessage(), e);
    }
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
