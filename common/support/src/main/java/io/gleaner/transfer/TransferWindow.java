package io.gleaner.transfer;

import io.gleaner.ledger.ByteStreams;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Limits the bytes that transfers have in flight to what the line has been seen to carry in one
 * round trip and a quarter of a second. That keeps a long line full, and keeps the queue in front
 * of a slow line short, so that heartbeats get through in time.
 *
 * <p>This class is thread-safe. The transfers that share a window take turns.
 */
public final class TransferWindow {
  /** The smallest size that {@link #pieceBytes} returns. */
  public static final int MIN_PIECE_BYTES = 16 << 10;

  private static final int PIECES = 4;
  private static final long MIN_BYTES = (long) PIECES * MIN_PIECE_BYTES;
  private static final long MAX_BYTES = (long) PIECES * ByteStreams.MAX_PIECE_BYTES;
  private static final long MAX_QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The window grows by at most this many bytes for each byte that has arrived. */
  private static final long GROWTH = 3;

  private final LongSupplier nanoClock;
  private final Queue<Turn> waiting = new ArrayDeque<>();
  private long size = MIN_BYTES;
  private long inFlight;
  private long carried;
  private long shortestNanos = Long.MAX_VALUE;

  /** Creates a window that knows nothing about the line yet. */
  public TransferWindow() {
    this(System::nanoTime);
  }

  TransferWindow(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Returns the size of a piece that suits the line now. */
  public synchronized int pieceBytes() {
    return (int) (size / PIECES);
  }

  /** Returns the shortest time that a call has taken, or 0 before the first reply. */
  public synchronized long roundTripNanos() {
    return shortestNanos == Long.MAX_VALUE ? 0 : shortestNanos;
  }

  /**
   * Waits until the window has room for a call that carries up to this many bytes. The caller must
   * close the turn.
   *
   * @throws InterruptedIOException if {@code stopped} returns true or the thread is interrupted
   */
  public Turn awaitTurn(int bytes, BooleanSupplier stopped) throws InterruptedIOException {
    Turn turn = enqueue(bytes);
    try {
      StreamReplies.await(turn.admitted, stopped);
      return turn;
    } catch (InterruptedIOException | RuntimeException e) {
      turn.close();
      throw e;
    }
  }

  synchronized Turn enqueue(int bytes) {
    Turn turn = new Turn(bytes);
    waiting.add(turn);
    admit();
    return turn;
  }

  private void admit() {
    while (inFlight < size && !waiting.isEmpty()) {
      Turn next = waiting.remove();
      inFlight += next.bytes;
      next.admittedAt = nanoClock.getAsLong();
      next.carriedBefore = carried;
      next.admitted.complete(true);
    }
  }

  private synchronized void answered(Turn turn, int bytes) {
    long took = Math.max(1, nanoClock.getAsLong() - turn.admittedAt);
    shortestNanos = Math.min(shortestNanos, took);
    carried += bytes;
    long allowedNanos = shortestNanos + MAX_QUEUE_NANOS;
    long fitting = (long) ((double) (carried - turn.carriedBefore) / took * allowedNanos);
    // A prompt reply never shrinks the window, because there may have been little to send.
    long least = took <= allowedNanos ? size : Math.max(MIN_BYTES, size - bytes);
    long most = Math.min(MAX_BYTES, size + GROWTH * bytes);
    size = Math.max(least, Math.min(fitting, most));
    release(turn);
  }

  private synchronized void failed(Turn turn) {
    size = MIN_BYTES;
    release(turn);
  }

  private synchronized void release(Turn turn) {
    if (!waiting.remove(turn)) {
      inFlight -= turn.bytes;
      admit();
    }
  }

  /** The room for one call. Only the thread that has asked for it may use it. */
  public final class Turn implements AutoCloseable {
    final CompletableFuture<Boolean> admitted = new CompletableFuture<>();
    private final int bytes;
    private long admittedAt;
    private long carriedBefore;
    private boolean used;

    private Turn(int bytes) {
      this.bytes = bytes;
    }

    /**
     * Keeps the room until a call has ended, and returns its reply.
     *
     * @param carriedBytes says, given the reply, how many bytes the call has carried
     */
    public <T> CompletableFuture<T> use(CompletionStage<T> call, ToIntFunction<T> carriedBytes) {
      used = true;
      return call.toCompletableFuture()
          .whenComplete((reply, error) -> {
            if (error == null) {
              answered(this, carriedBytes.applyAsInt(reply));
            } else {
              failed(this);
            }
          });
    }

    /** Frees the room if no call has used it. */
    @Override
    public void close() {
      if (!used) {
        used = true;
        release(this);
      }
    }
  }
}
