package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.queue.FullQueuePolicy;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import io.gleaner.reconnect.ExponentialBackoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Publishes again the items that a full queue has refused, following a {@link FullQueuePolicy}.
 * Used by one thread.
 */
final class RefusedItems implements AutoCloseable {
  /**
   * The delays between attempts. They are longer than those of a {@link MessageMover}, so that
   * workers get the free room first.
   */
  private static final ExponentialBackoff PAUSES =
      new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(1));

  /** How long an empty queue may refuse a message before that counts as an error. */
  private static final Duration MAX_REFUSAL_TIME = Duration.ofSeconds(15);

  /** A queue that is changing its leader refuses items this often at most. */
  private static final int PASSING_REFUSALS = 5;

  private static final int MAX_TAKEN_AT_ONCE = 1_000;

  private final AmqpConnections connections;
  private final String queue;
  private final Notices notices;
  private final LimitedQueueWriter writer;
  private final Set<FullQueuePolicy.Action> announced = new HashSet<>();

  /** Holds the messages that were taken to make room. */
  private @Nullable Channel reader;

  private @Nullable ConnectionLease readerLease;

  RefusedItems(AmqpConnections connections, Notices notices) {
    this.connections = connections;
    this.queue = connections.queues().items();
    this.notices = notices;
    this.writer =
        new LimitedQueueWriter(queue, () -> new PublishingChannel(connections, Notices.NONE));
  }

  /** Returns when the broker has confirmed all the messages. */
  void publish(Collection<Copy> messages, FullQueuePolicy policy)
      throws IOException, TimeoutException, InterruptedException {
    Deque<Copy> pending = new ArrayDeque<>(messages);
    long lastProgress = System.nanoTime();
    int refusals = 0;
    while (!pending.isEmpty()) {
      int before = pending.size();
      boolean allAccepted = writer.offer(pending);
      if (pending.size() < before) {
        lastProgress = System.nanoTime();
        refusals = 0;
      } else if (System.nanoTime() - lastProgress > MAX_REFUSAL_TIME.toNanos()) {
        requireMessages();
        lastProgress = System.nanoTime();
      }
      if (allAccepted) {
        continue;
      }
      if (++refusals == PASSING_REFUSALS) {
        requireAnswer();
      }
      FullQueuePolicy.Action action = policy.onRefusal();
      announce(action);
      if (action == FullQueuePolicy.Action.WAIT) {
        returnTakenMessages();
      } else if (take((long) pending.size() * refusals) > 0) {
        // Reconnect, because a quorum queue keeps refusing an existing channel until it is well
        // below its limit.
        writer.close();
        continue;
      }
      Thread.sleep(PAUSES.after(refusals, ThreadLocalRandom.current().nextDouble()).toMillis());
    }
  }

  private void announce(FullQueuePolicy.Action action) throws IOException {
    if (!announced.contains(action) && !looksEmpty()) {
      announced.add(action);
      String next =
          switch (action) {
            case WAIT -> "Publishing continues as workers make room.";
            case MAKE_ROOM ->
                "These items cannot wait for workers to make room, so the queue will be longer"
                    + " than its limit for a while.";
          };
      notices.say(
          "The queue %s refuses items, probably because a policy limits its length. %s"
              .formatted(queue, next));
    }
  }

  /** A queue that has crashed or has no leader looks empty too. */
  private boolean looksEmpty() throws IOException {
    return writer.channel().queueDeclarePassive(queue).getMessageCount() == 0;
  }

  /** Throws if the queue refuses items because it does not work, and not because it is full. */
  private void requireAnswer() throws IOException {
    if (looksEmpty() && writer.channel().basicGet(queue, /* autoAck= */ false) != null) {
      // This requeues the message, which has only just arrived.
      writer.close();
    }
  }

  /** Throws if the queue is missing, unavailable or empty, because waiting would not help then. */
  private void requireMessages() throws IOException {
    if (looksEmpty()) {
      throw GleanerException.unreachable(
          ("The broker at %s refuses an item (basic.nack) although the queue %s looks empty. Check"
                  + " that the queue's nodes are running, and that no policy gives it a"
                  + " max-length-bytes smaller than the item.")
              .formatted(connections.address().place(), queue),
          null);
    }
  }

  /** Takes messages without acknowledging them, and returns how many there were. */
  private int take(long wanted) throws IOException {
    int taken = 0;
    while (taken < Math.min(wanted, MAX_TAKEN_AT_ONCE) && reader().basicGet(queue, false) != null) {
      taken++;
    }
    return taken;
  }

  private Channel reader() throws IOException {
    if (reader == null) {
      returnTakenMessages();
      readerLease = connections.lease(ConnectionUse.ADMIN);
      reader = readerLease.openChannel();
    }
    return reader;
  }

  /**
   * Requeues the messages that were taken to make room, by closing their channel. The broker
   * requeues them even if the queue is full.
   */
  private void returnTakenMessages() {
    if (readerLease != null) {
      readerLease.close();
      readerLease = null;
      reader = null;
    }
  }

  @Override
  public void close() {
    returnTakenMessages();
    writer.close();
  }
}
