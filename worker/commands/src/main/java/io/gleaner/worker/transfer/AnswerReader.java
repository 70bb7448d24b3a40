package io.gleaner.worker.transfer;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.ByteStreams.Portion;
import io.gleaner.ledger.ByteStreams.State;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.StreamReplies;
import io.gleaner.transfer.TransferWindow;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes one {@link FileRequest}, and reads the bytes of its answer. No call waits for the reply to
 * the one before, so a tiny file takes little more than one round trip, and a large one fills the
 * window. Only the thread that has created a reader may use it.
 */
final class AnswerReader implements AutoCloseable {
  private static final long MAX_WAITING_REQUEST_BYTES = 16L << 20;

  /** A poll asks for few bytes, because all the polls in flight may bring the same ones. */
  private static final int POLL_BYTES = 2 << 10;

  /** Redis copies a whole piece for each read, so smaller reads would make a slow Redis slower. */
  private static final int MIN_READ_BYTES = ByteStreams.MAX_PIECE_BYTES / 4;

  private static final int POLLS_PER_ROUND_TRIP = 8;
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Polls are at least this fraction of the time apart for which nothing has arrived. */
  private static final int SILENCE_DIVISOR = 8;

  private static final long REPORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Read(long from, CompletableFuture<Portion> reply) {}

  private final ByteStreams streams;
  private final TransferWindow window;
  private final BooleanSupplier stopped;
  private final String requestStream;
  private final String answerStream;
  private final int requestBytes;
  private final Thread owner = Thread.currentThread();
  private final Queue<Read> reads = new ArrayDeque<>();

  /** The reply to the latest call on the request's stream, which shows whether that exists. */
  private CompletableFuture<State> requestState;

  // The offsets up to which the answer has arrived, has been asked for, and is known to exist.
  private long received;
  private long asked;
  private long available;

  private long reportedAt = System.nanoTime();
  private long receivedAt = reportedAt;
  private long readAt = reportedAt;

  AnswerReader(
      ByteStreams streams,
      TransferWindow window,
      String id,
      FileRequest request,
      BooleanSupplier stopped) {
    this.streams = streams;
    this.window = window;
    this.stopped = stopped;
    this.requestStream = FileRequest.requestStream(id);
    this.answerStream = FileRequest.answerStream(id);
    Bytes encoded = request.encode();
    this.requestBytes = encoded.size();
    this.requestState = appendToRequest(0, encoded);
  }

  /**
   * Waits for the next bytes of the answer. Returns null if the request or its answer has been
   * lost.
   */
  @Nullable Bytes next() throws InterruptedIOException {
    while (requestExists()) {
      StreamReplies.requireWanted(stopped);
      if (!reads.isEmpty() && reads.element().reply().isDone()) {
        Bytes fresh = take(reads.remove());
        if (fresh == null || fresh.size() > 0) {
          return fresh;
        }
      } else if (asked < available) {
        // Aligned reads of a large file each lie within one piece.
        int step = Math.max(MIN_READ_BYTES, Integer.highestOneBit(window.pieceBytes()));
        int count = (int) Math.min(step - asked % step, available - asked);
        read(count);
        asked += count;
      } else {
        pollOrPause();
      }
    }
    return null;
  }

  /**
   * Returns false once the request is known to be gone. The calls that find this out also report
   * the progress, because on a slow line the coordinator may see no piece dropped for a long time.
   */
  private boolean requestExists() throws InterruptedIOException {
    if (!requestState.isDone()) {
      return true;
    }
    State state = StreamReplies.await(requestState, stopped);
    if (state != null && state.end() == 0) {
      return false;
    }
    if (System.nanoTime() - reportedAt >= REPORT_INTERVAL_NANOS) {
      reportedAt = System.nanoTime();
      requestState = appendToRequest(requestBytes, Bytes.EMPTY);
    }
    return true;
  }

  private CompletableFuture<State> appendToRequest(long offset, Bytes bytes) {
    return streams
        .append(requestStream, offset, bytes, Long.toString(received), MAX_WAITING_REQUEST_BYTES)
        .toCompletableFuture();
  }

  /**
   * Returns those bytes of a finished read that have not arrived before, or null if the answer has
   * been lost.
   */
  private @Nullable Bytes take(Read read) throws InterruptedIOException {
    Portion portion = StreamReplies.await(read.reply(), stopped);
    if (portion == null) {
      // The connection has broken. Polls continue from the last byte that has arrived.
      reads.clear();
      asked = received;
      available = received;
      return Bytes.EMPTY;
    }
    if (portion.streamEnd() < available) {
      return null;
    }
    available = portion.streamEnd();
    Bytes bytes = portion.bytes();
    long repeated = received - read.from();
    if (repeated >= bytes.size()) {
      return Bytes.EMPTY;
    }
    received = read.from() + bytes.size();
    receivedAt = System.nanoTime();
    asked = Math.max(asked, received);
    return repeated == 0
        ? bytes
        : Bytes.wrap(Arrays.copyOfRange(bytes.array(), (int) repeated, bytes.size()));
  }

  /** Asks whether the answer has grown, or else waits for a reply or for the next poll. */
  private void pollOrPause() throws InterruptedIOException {
    long now = System.nanoTime();
    long interval =
        Math.max(
            Math.max(MIN_PAUSE_NANOS, window.roundTripNanos() / POLLS_PER_ROUND_TRIP),
            Math.min(MAX_PAUSE_NANOS, (now - receivedAt) / SILENCE_DIVISOR));
    // The reply to any other read also shows whether the answer has grown.
    boolean mayPoll = asked == received && reads.size() < POLLS_PER_ROUND_TRIP;
    long pause = mayPoll ? readAt + interval - now : MAX_PAUSE_NANOS;
    if (pause > 0) {
      LockSupport.parkNanos(pause);
    } else {
      read(POLL_BYTES);
    }
  }

  private void read(int count) throws InterruptedIOException {
    try (TransferWindow.Turn turn = window.awaitTurn(count, stopped)) {
      CompletableFuture<Portion> reply =
          turn.use(
              streams.consume(answerStream, received, asked, count),
              portion -> portion.bytes().size());
      reads.add(new Read(asked, reply));
      readAt = System.nanoTime();
      var _ = reply.whenComplete((portion, error) -> LockSupport.unpark(owner));
    }
  }

  @Override
  public void close() {
    // The replies are not awaited: the coordinator removes the streams of a silent worker.
    streams.remove(requestStream);
    streams.remove(answerStream);
  }
}
