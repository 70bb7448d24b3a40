package io.gleaner.worker.itemlog;

import static io.gleaner.itemlog.LogStream.HEAD_BYTES;
import static io.gleaner.itemlog.LogStream.TAIL_BYTES;

import io.gleaner.item.Bytes;
import io.gleaner.itemlog.LogRecord.Piece;
import io.gleaner.itemlog.LogStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The output of one attempt that has not been stored yet. It holds all of each stream's head, in
 * the order of writing, but only the newest bytes of the rest. Not thread-safe.
 */
final class PendingOutput {
  /** The approximate memory that a piece needs apart from its content. */
  private static final int PIECE_OVERHEAD = 100;

  private final Position stdout = new Position();
  private final Position stderr = new Position();
  private final List<Piece> pieces = new ArrayList<>();

  /** Consecutive writes to one stream's head, which become a single piece. */
  private @Nullable Run run;

  /**
   * Adds the first {@code count} bytes of the array.
   *
   * @param reserve reserves this many bytes of memory, or refuses, in which case output is dropped
   */
  void write(LogStream stream, byte[] bytes, int count, IntPredicate reserve) {
    Position position = position(stream);
    int head = (int) Math.max(0, Math.min(count, HEAD_BYTES - position.written));
    if (head > 0) {
      boolean continues = run != null && run.stream == stream;
      if (reserve.test(head + (continues ? 0 : PIECE_OVERHEAD))) {
        if (run == null || !continues) {
          endRun();
          run = new Run(stream, position.written, new ByteArrayOutputStream(head));
        }
        run.bytes.write(bytes, 0, head);
      } else {
        endRun();
      }
      position.written += head;
    }
    if (head < count) {
      position.addToRing(bytes, head, count, reserve);
    }
  }

  /** Returns how many bytes were written to a stream, including those that were dropped. */
  long written(LogStream stream) {
    return position(stream).written;
  }

  /** Removes and returns the pending output. */
  List<Piece> take() {
    endRun();
    stdout.takeRing(LogStream.STDOUT, pieces);
    stderr.takeRing(LogStream.STDERR, pieces);
    List<Piece> taken = List.copyOf(pieces);
    pieces.clear();
    return taken;
  }

  private void endRun() {
    if (run != null) {
      pieces.add(new Piece(run.stream, run.offset, Bytes.wrap(run.bytes.toByteArray())));
      run = null;
    }
  }

  private Position position(LogStream stream) {
    return stream == LogStream.STDOUT ? stdout : stderr;
  }

  private record Run(LogStream stream, long offset, ByteArrayOutputStream bytes) {}

  /** The length of one stream, and a ring buffer with its newest bytes beyond the head. */
  private static final class Position {
    private long written;
    private byte @Nullable [] ring;

    /** The stream offset of the first byte that was put into the ring. */
    private long ringStart;

    void addToRing(byte[] bytes, int from, int to, IntPredicate reserve) {
      if (ring == null && reserve.test(TAIL_BYTES)) {
        ring = new byte[TAIL_BYTES];
        ringStart = written;
      }
      if (ring == null) {
        written += to - from;
        return;
      }
      for (int at = from; at < to; ) {
        int place = (int) (written % TAIL_BYTES);
        int length = Math.min(to - at, TAIL_BYTES - place);
        System.arraycopy(bytes, at, ring, place, length);
        at += length;
        written += length;
      }
    }

    void takeRing(LogStream stream, List<Piece> pieces) {
      if (ring == null) {
        return;
      }
      byte[] bytes = new byte[(int) Math.min(TAIL_BYTES, written - ringStart)];
      long offset = written - bytes.length;
      int place = (int) (offset % TAIL_BYTES);
      int first = Math.min(bytes.length, TAIL_BYTES - place);
      System.arraycopy(ring, place, bytes, 0, first);
      System.arraycopy(ring, 0, bytes, first, bytes.length - first);
      pieces.add(new Piece(stream, offset, Bytes.wrap(bytes)));
      ring = null;
    }
  }
}
