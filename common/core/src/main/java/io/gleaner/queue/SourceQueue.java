package io.gleaner.queue;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A user's queue, to which other programs publish. Gleaner only consumes from it, and never
 * creates, purges or deletes it. All methods throw a transient error while the broker is
 * unreachable. Not thread-safe.
 */
public interface SourceQueue extends AutoCloseable {
  /** The header that marks the end message. */
  String END_HEADER = "gleaner-end";

  /**
   * Throws a configuration error if the queue is missing, may not be read, or is known to be
   * unsuitable. It takes no message.
   */
  void check();

  /** Returns the queue's counters. */
  Depth depth();

  /** Begins to consume, with at most {@code window} unacknowledged messages. */
  Subscription subscribe(int window, Overflow overflow);

  @Override
  void close();

  /**
   * The counters of a queue.
   *
   * @param waiting the number of messages that no consumer holds
   */
  record Depth(long waiting, int consumers) {}

  /**
   * Says where the bodies go that must not be held in memory.
   *
   * @param maxBytes the size of the largest body that is held in memory
   * @param store returns an empty place for a larger one, and is called on the connection's thread
   */
  record Overflow(int maxBytes, Supplier<LargeBody> store) {}

  /** A body that is stored piece by piece as it arrives. Closing it frees its space. */
  interface LargeBody extends AutoCloseable {
    void append(byte[] piece);

    long size();

    /** Returns a few bytes that tell this body from others. */
    Bytes fingerprint();

    /** Passes the whole body to a consumer, in pieces. */
    void copyTo(Consumer<byte[]> pieces);

    @Override
    void close();
  }

  /**
   * A delivered message.
   *
   * @param body the body, or its fingerprint if it is {@code large}
   * @param id the message's {@code message_id}, or an empty string
   * @param isEnd whether it has the {@link #END_HEADER}
   */
  record Message(
      long tag,
      Bytes body,
      String id,
      MessageDetails details,
      boolean redelivered,
      boolean isEnd,
      Optional<LargeBody> large) {
    /** Returns the size of the body, wherever it is. */
    public long size() {
      return large.map(LargeBody::size).orElse((long) body.size());
    }

    /** Passes the whole body to a consumer, in one or more pieces. */
    public void copyBodyTo(Consumer<byte[]> pieces) {
      large.ifPresentOrElse(it -> it.copyTo(pieces), () -> pieces.accept(body.array()));
    }
  }

  /** The error of a consumer that was sent a message which the client library cannot parse. */
  final class UnreadableMessageException extends GleanerException {
    private static final long serialVersionUID = 1L;

    /** Creates the error for a queue, which assumes that the message is the queue's first. */
    public UnreadableMessageException(String queue, String reason, @Nullable Throwable cause) {
      super(
          ErrorKind.CONFIGURATION,
          "The first message of the queue %s is unreadable (%s), so the messages behind it stay in the queue. To remove it, open the queue in RabbitMQ's management page, and get one message with the mode \"Automatic ack\". Keep a copy of what it shows, and then repeat this command."
              .formatted(queue, reason),
          cause);
    }
  }

  /** One consumer. The broker delivers again whatever is unacknowledged when it is closed. */
  interface Subscription extends AutoCloseable {
    /**
     * Returns the messages that have arrived, after waiting at most this long for the first.
     *
     * @throws UnreadableMessageException if any message in the window is unreadable
     */
    List<Message> poll(Duration timeout);

    /** Acknowledges a message and all earlier ones. */
    void acknowledgeThrough(Message last);

    /** Asks the broker to deliver no more, without waiting for its answer. */
    void cancel();

    /** Returns whether the broker has confirmed {@link #cancel}, and every message was polled. */
    boolean isDrained();

    /**
     * Consumes again with another window, once this consumer {@linkplain #isDrained is drained}.
     * When it returns, the broker has received all earlier acknowledgements.
     */
    void resume(int window);

    /** Waits until the broker has received all acknowledgements. */
    void finish();

    @Override
    void close();
  }
}
