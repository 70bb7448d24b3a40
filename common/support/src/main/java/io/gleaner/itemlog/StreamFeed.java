package io.gleaner.itemlog;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.ByteStreams.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads the {@link LogFeed} from the Job's {@link ByteStreams}. Each piece of the stream is one
 * batch after its length, and a batch's position is the offset at which it ends.
 */
public record StreamFeed(Calls calls) implements LogFeed {
  static final String NAME = "logs/feed";

  private static final int READ_BYTES = 1 << 20;

  /** Makes a call to the streams, and waits for its reply. */
  public interface Calls {
    /** Returns the reply, or throws the error of the call. */
    <T> T await(Function<ByteStreams, CompletionStage<T>> call);
  }

  @Override
  public List<Batch> after(long position) {
    if (calls.await(streams -> streams.drop(NAME, 0)).end() <= position) {
      return List.of();
    }
    List<Batch> batches = read(position);
    return batches.isEmpty() ? search(position) : batches;
  }

  /**
   * Finds the batches after a position that lies inside a piece. That happens after a crash of
   * Redis has set the stream back.
   */
  private List<Batch> search(long position) {
    List<Batch> batches = read(0);
    while (!batches.isEmpty() && batches.getLast().position() <= position) {
      batches = read(batches.getLast().position());
    }
    return batches.stream().filter(batch -> batch.position() > position).toList();
  }

  private List<Batch> read(long from) {
    Slice slice = calls.await(streams -> streams.read(NAME, from, READ_BYTES));
    ByteBuffer in = ByteBuffer.wrap(slice.bytes().array());
    List<Batch> batches = new ArrayList<>();
    while (in.remaining() >= Integer.BYTES) {
      int length = in.getInt();
      byte[] batch = new byte[length < 0 ? in.remaining() : Math.min(length, in.remaining())];
      in.get(batch);
      batches.add(new Batch(slice.offset() + in.position(), Bytes.wrap(batch)));
    }
    return batches;
  }
}
