package io.gleaner.queue.redis;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Ledger;
import io.gleaner.queue.adapter.SessionConsumer;
import io.gleaner.retry.ReconnectDelay;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Takes messages from the stream whenever a lane has room and a hint says that there are some. */
public final class RedisItemConsumer extends SessionConsumer<StreamSession>
    implements Ledger.Hints {
  private static final ReconnectDelay AGAIN =
      new ReconnectDelay(Duration.ofMillis(50), Duration.ofSeconds(5));

  /** So often a worker shows that it runs, and looks for what those have that are gone. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  private final URI redis;
  private final String job;
  private final String worker;
  private final Duration silence;

  /** From here on: written on the consumer's thread only. */
  private volatile @Nullable RedisQueue queue;

  private int sessions;

  /**
   * Does not connect yet.
   *
   * @param worker the worker's id, new at every process start
   * @param silence after how long without a word from it, which it says each second, others get
   *     what it has, though it is connected: it is frozen, or cut off
   */
  public RedisItemConsumer(URI redis, String job, String worker, Duration silence) {
    super("gleaner-queue-" + worker, AGAIN, StreamSession::look, LOOK.toMillis());
    this.redis = redis;
    this.job = job;
    this.worker = worker;
    this.silence = silence;
  }

  @Override
  protected void connect() {
    try {
      queue = RedisQueue.connect(redis, job, "gleaner-worker-" + worker);
      queue.space().subscribe(this);
    } catch (GleanerException e) {
      failed(e, e.kind() == ErrorKind.CONFIGURATION);
    }
  }

  @Override
  public void connected() {
    RedisQueue of = Objects.requireNonNull(queue);
    post(() -> up(new StreamSession(this, of, worker + "-" + ++sessions, silence)));
  }

  @Override
  public void disconnected(String why) {
    post(() -> down(why));
  }

  @Override
  public void changed() {
    inSession(current -> current.take(false));
  }

  @Override
  protected void abandon(StreamSession broken) {
    down("The connection to the queue was given up.");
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
