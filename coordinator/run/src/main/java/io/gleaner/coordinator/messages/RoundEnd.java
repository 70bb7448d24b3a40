package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.Until;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.queue.SourceQueue;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one consumer has taken what {@link Until} asks for. A new consumer starts afresh, so
 * the time without a connection never counts as silence.
 */
final class RoundEnd {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long MAX_STALL = Duration.ofMinutes(1).toNanos();

  /** Stands for a number of messages that the broker has not told. It is more than any other. */
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final MessageSource source;
  private final SourceQueue queue;
  private final LongSupplier clock;

  /** Whether the round ends once the waiting messages are taken. */
  private boolean draining;

  /** While draining, the most messages that are still to be taken. */
  private long left;

  private boolean wasEmpty;
  private long emptyAt;
  private long quietSince;
  private long askedAt;
  private long stalledSince;
  private boolean silent;

  /**
   * Creates the rule for a consumer that is about to start.
   *
   * @param waiting the number of messages in the queue. 0 is not believed, because RabbitMQ also
   *     says that of a quorum queue that is busy or has no leader
   */
  RoundEnd(
      MessageSource source,
      SourceQueue queue,
      LongSupplier clock,
      long waiting,
      boolean hasEndMessage) {
    this.source = source;
    this.queue = queue;
    this.clock = clock;
    this.draining = source.until() instanceof Until.Drained || endsWith(hasEndMessage);
    this.left = waiting == 0 ? UNKNOWN : waiting;
    this.quietSince = clock.getAsLong();
    this.askedAt = quietSince;
    this.stalledSince = quietSince;
  }

  private boolean endsWith(boolean hasEndMessage) {
    return hasEndMessage && source.until() instanceof Until.EndMessage;
  }

  /** Notes the messages that were taken while the consumer's window was changed. */
  void count(int messages) {
    if (messages > 0) {
      quietSince = clock.getAsLong();
      stalledSince = quietSince;
    }
    if (draining && left != UNKNOWN) {
      left -= messages;
    }
  }

  /** Notes that a batch, which may be empty, has been acknowledged. */
  void afterBatch(int count, boolean hasEndMessage) {
    if (count > 0) {
      quietSince = clock.getAsLong();
      stalledSince = quietSince;
    }
    if (draining ? left == UNKNOWN : endsWith(hasEndMessage)) {
      draining = true;
      long waiting = waiting();
      // Up to a window of messages has left the queue, and has yet to arrive.
      left = waiting == UNKNOWN ? UNKNOWN : waiting + Window.MAX_MESSAGES;
    } else if (draining) {
      drain(count);
    } else if (count == 0) {
      listen();
    }
  }

  private void drain(int count) {
    left -= count;
    long now = clock.getAsLong();
    if (wasEmpty) {
      // Producers may keep the queue from ever being quiet.
      if (count == 0 || now - emptyAt >= SECOND) {
        left = 0;
      }
    } else if (left > 0 && (count == 0 || now - askedAt >= SECOND) && waiting() == 0) {
      wasEmpty = true;
      emptyAt = clock.getAsLong();
    }
  }

  private void listen() {
    if (isSilenceOver() || clock.getAsLong() - askedAt >= SECOND) {
      // Only a broker that answers can show that nothing has come.
      silent = waiting() == 0 && isSilenceOver();
    }
  }

  private boolean isSilenceOver() {
    return source.until() instanceof Until.Silence silence
        && Duration.ofNanos(clock.getAsLong() - quietSince).compareTo(silence.duration()) >= 0;
  }

  /** Counts the waiting messages. An answer that lacks this consumer is not the queue's own. */
  private long waiting() {
    long before = clock.getAsLong();
    SourceQueue.Depth depth = queue.depth();
    long waiting = depth.consumers() == 0 ? UNKNOWN : depth.waiting();
    long now = clock.getAsLong();
    if (now - before >= SECOND || now - Math.max(askedAt, quietSince) >= 3 * SECOND) {
      // The broker or this process stood still, for too short a time to lose the connection.
      quietSince = now;
      stalledSince = now;
    }
    askedAt = now;
    if (waiting == 0) {
      stalledSince = now;
    } else if (waiting == UNKNOWN && now - stalledSince >= MAX_STALL) {
      throw new GleanerException(
          ErrorKind.TRANSIENT,
          "The queue %s has not answered for a minute.".formatted(source.queue()));
    }
    GleanerException.refuseIf(
        now - stalledSince >= MAX_STALL,
        "The queue %s has messages, but has delivered none for a minute. Check that it is no stream, and that it has no other consumer."
            .formatted(source.queue()));
    return waiting;
  }

  /** Returns why the round ends now, or null if it goes on. */
  @Nullable EndReason reason() {
    if (draining && left <= 0) {
      return source.until() instanceof Until.Drained ? EndReason.DRAINED : EndReason.END_MESSAGE;
    }
    return silent ? EndReason.SILENCE : null;
  }
}
