package io.gleaner.itemlog;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.ByteStreams;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Sends a worker's log records to the Job's {@link LogFeed}, without waiting for each reply.
 * Records are dropped while the ledger is unreachable or does not keep up.
 */
public final class FeedSink implements LogSink {
  /** The feed drops its oldest batches beyond this size. */
  private static final long CAPACITY = 32 << 20;

  /** Heartbeats share the connection, so they must never queue behind more than this. */
  private static final int MAX_UNCONFIRMED_BYTES = 4 << 20;

  private static final long MAX_WAIT_MILLIS = 500;

  private final ByteStreams streams;
  private final Semaphore room = new Semaphore(MAX_UNCONFIRMED_BYTES);

  /** Creates a sink that has sent nothing. */
  public FeedSink(ByteStreams streams) {
    this.streams = streams;
  }

  @Override
  public void append(List<LogRecord> records) {
    for (byte[] batch : LogCodec.encode(records)) {
      if (!acquire(batch.length)) {
        return;
      }
      byte[] piece =
          ByteBuffer.allocate(Integer.BYTES + batch.length).putInt(batch.length).put(batch).array();
      var unused =
          streams
              .feed(StreamFeed.NAME, Bytes.wrap(piece), CAPACITY)
              .whenComplete((state, error) -> room.release(batch.length));
    }
  }

  /** Waits briefly for the last replies, because the connection is about to be closed. */
  @Override
  public void close() {
    boolean unused = acquire(MAX_UNCONFIRMED_BYTES);
  }

  private boolean acquire(int bytes) {
    try {
      return room.tryAcquire(bytes, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
