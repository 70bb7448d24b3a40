package io.gleaner.queue.redis;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Ledger;
import io.gleaner.queue.adapter.SessionConsumer;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consumes a Job's items from a Redis stream. It fetches messages whenever a lane has room and a
 * hint announces new ones.
 */
public final class RedisItemConsumer extends SessionConsumer<StreamSession>
    implements Ledger.Hints {
  private static final ExponentialBackoff RECONNECT =
      new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(5));

  /**
   * The interval at which a worker signals that it is alive and checks for messages that dead
   * workers left unacknowledged.
   */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Numbers the sessions of this process, because a worker may consume from a queue again. */
  private static final AtomicLong SESSIONS = new AtomicLong();

  private final Supplier<RedisQueue> opener;
  private final String worker;
  private final Duration livenessTimeout;

  /** The queue, or null before the first connection. It is written on the consumer's thread. */
  private volatile @Nullable RedisQueue queue;

  /**
   * Creates a consumer without connecting yet.
   *
   * @param worker the worker's id, which is unique to its process
   * @param livenessTimeout how long the worker may miss its once-per-second signal before other
   *     workers get its messages. This covers a worker that is still connected but frozen or cut
   *     off.
   */
  public RedisItemConsumer(ServerUri redis, String job, String worker, Duration livenessTimeout) {
    this(() -> RedisQueue.connect(redis, job, "gleaner-worker-" + worker), worker, livenessTimeout);
  }

  /** Creates a consumer of the queue that {@code opener} opens, which the consumer closes. */
  public RedisItemConsumer(Supplier<RedisQueue> opener, String worker, Duration livenessTimeout) {
    super("gleaner-queue-" + worker, RECONNECT, StreamSession::poll, POLL_INTERVAL.toMillis());
    this.opener = opener;
    this.worker = worker;
    this.livenessTimeout = livenessTimeout;
  }

  @Override
  protected void connect() {
    try {
      queue = opener.get();
      queue.space().subscribe(this);
    } catch (GleanerException e) {
      failed(e, e.kind() == ErrorKind.CONFIGURATION);
    }
  }

  @Override
  public void connected() {
    RedisQueue of = Objects.requireNonNull(queue);
    post(() ->
        up(
            new StreamSession(
                this, of, worker + "-" + SESSIONS.incrementAndGet(), livenessTimeout)));
  }

  @Override
  public void disconnected(String why) {
    post(() -> down(why));
  }

  @Override
  public void changed() {
    inSession(StreamSession::onHint);
  }

  @Override
  protected void abandon(StreamSession broken) {
    down("The connection to the queue was closed after an unexpected error.");
    disconnect();
    connect();
  }

  @Override
  protected void disconnect() {
    StreamSession last = session();
    if (last != null) {
      last.end();
    }
    if (queue != null) {
      queue.close();
    }
  }
}
