package io.gleaner.transfer;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.ByteStreams.State;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends files through {@link ByteStreams}, and waits until the reader has stored them. Whatever
 * Redis loses is sent again from the file.
 *
 * <p>This class is thread-safe. All of a process's transfers should share one sender, and so one
 * {@link TransferWindow}.
 */
public final class StreamSender {
  /** The most bytes that the streams of one kind keep in Redis, give or take one piece. */
  public static final long MAX_WAITING_BYTES = 32L << 20;

  private static final long MAX_PAUSE_MILLIS = 200;

  /** The most bytes in one read of a file. The JDK keeps a buffer of that size for each thread. */
  private static final int MAX_READ_BYTES = 64 << 10;

  private final ByteStreams streams;
  private final TransferWindow window = new TransferWindow();

  /** Creates a sender that uses these streams. */
  public StreamSender(ByteStreams streams) {
    this.streams = streams;
  }

  /**
   * Sends a whole file, and returns once the reader has dropped its last piece.
   *
   * @param stopped abandons the transfer when it returns true
   * @param stalled is told, at each pause, for how long the reader has taken nothing
   * @throws InterruptedIOException if the transfer was abandoned
   * @throws GleanerException if Redis refuses the caller
   */
  public void send(
      String name, FileChannel file, BooleanSupplier stopped, Consumer<Duration> stalled)
      throws IOException {
    try {
      new Transfer(name, file, stopped, stalled).run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      // The reader removes the stream later if this call is lost.
      streams.remove(name);
    }
  }

  /** A piece in flight, and the offset at which it ends. */
  private record Append(long end, CompletableFuture<State> reply) {}

  private final class Transfer {
    private final String name;
    private final FileChannel file;
    private final long size;
    private final BooleanSupplier stopped;
    private final Consumer<Duration> stalled;
    private final Deque<Append> appends = new ArrayDeque<>();
    private State state;

    /** True while single small pieces find out whether Redis takes any again. */
    private boolean refused;

    Transfer(String name, FileChannel file, BooleanSupplier stopped, Consumer<Duration> stalled)
        throws IOException {
      this.name = name;
      this.file = file;
      this.size = file.size();
      this.stopped = stopped;
      this.stalled = stalled;
      this.state = new State(name, 0, 0, "");
    }

    void run() throws IOException, InterruptedException {
      long movedAt = System.nanoTime();
      long pauseMillis = 1;
      while (state.start() < size) {
        StreamReplies.requireWanted(stopped);
        State now =
            state.end() < size ? append() : StreamReplies.await(streams.drop(name, 0), stopped);
        if (now == null || now.equals(state)) {
          Thread.sleep(pauseMillis);
          pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
        } else {
          movedAt = System.nanoTime();
          pauseMillis = 1;
        }
        if (now == null) {
          // Redis is away, which is not the reader's doing.
          movedAt = System.nanoTime();
        } else {
          state = now;
          stalled.accept(Duration.ofNanos(System.nanoTime() - movedAt));
        }
      }
    }

    /** Sends pieces until the oldest one in flight has a reply, and returns that reply. */
    private @Nullable State append() throws IOException {
      if (appends.isEmpty()) {
        sendPiece(state.end());
      }
      while (!refused && !appends.getFirst().reply().isDone() && appends.getLast().end() < size) {
        sendPiece(appends.getLast().end());
      }
      Append oldest = appends.removeFirst();
      State now = StreamReplies.await(oldest.reply(), stopped);
      refused = now == null || now.end() != oldest.end();
      if (refused) {
        // The next reply shows whether Redis has taken any of the later pieces.
        appends.clear();
      }
      return now;
    }

    private void sendPiece(long offset) throws IOException {
      int wanted = refused ? TransferWindow.MIN_PIECE_BYTES : window.pieceBytes();
      int count = (int) Math.min(wanted, size - offset);
      try (TransferWindow.Turn turn = window.awaitTurn(count, stopped)) {
        var call = streams.append(name, offset, read(offset, count), "", MAX_WAITING_BYTES);
        appends.add(new Append(offset + count, turn.use(call, reply -> count)));
      }
    }

    private Bytes read(long offset, int count) throws IOException {
      byte[] bytes = new byte[count];
      for (int at = 0; at < count; ) {
        ByteBuffer part = ByteBuffer.wrap(bytes, at, Math.min(MAX_READ_BYTES, count - at));
        int read = file.read(part, offset + at);
        if (read < 0) {
          throw new EOFException("the file became shorter while it was sent");
        }
        at += read;
      }
      return Bytes.wrap(bytes);
    }
  }
}
