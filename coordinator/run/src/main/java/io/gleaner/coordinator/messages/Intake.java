package io.gleaner.coordinator.messages;

import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.input.Until;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.SourceQueue;
import io.gleaner.queue.SourceQueue.Message;
import io.gleaner.queue.SourceQueue.Subscription;
import io.gleaner.queue.SourceQueue.UnreadableMessageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the messages of one round from the queue into the log. Each batch is appended, synced and
 * only then acknowledged. The end line is written after the broker has all acknowledgements.
 *
 * @param clock returns the time in nanoseconds
 * @param maxIds the number of message ids at which a round ends early
 */
record Intake(
    MessageSource source, SourceQueue queue, RetryLoop retry, LongSupplier clock, int maxIds) {
  /** This many fingerprints take 32 MiB. */
  static final int MAX_IDS = 2_000_000;

  /** How long the broker may take to drop a dead connection, which is three heartbeats. */
  static final Duration DEAD_CONNECTION_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * Takes messages until the log's open round has ended.
   *
   * @param earlyEnd gives a reason to end the round that does not depend on the queue
   * @param synced is called whenever the log has further synced lines
   * @throws StoppedException if the work is stopped first, which leaves the round open
   */
  void takeRound(MessageLog log, Supplier<Optional<EndReason>> earlyEnd, Runnable synced) {
    retry.insistOn(queue::check);
    Window window = new Window();
    EndReason reason = retry.insist(() -> consumeReadable(log, window, earlyEnd, synced));
    SourceQueue.Depth left = retry.insist(queue::depth);
    log.write(new LogLine.End(reason, left.waiting(), left.consumers()));
  }

  /**
   * An unreadable message ends the connection, and so hides the readable ones before it. These are
   * then taken one by one, until the unreadable one is the first in the queue.
   */
  private EndReason consumeReadable(
      MessageLog log, Window window, Supplier<Optional<EndReason>> earlyEnd, Runnable synced) {
    while (true) {
      try {
        return consume(log, window, earlyEnd, synced);
      } catch (UnreadableMessageException e) {
        if (window.size() == 1) {
          throw e;
        }
        window.takeSingly();
      }
    }
  }

  private EndReason consume(
      MessageLog log, Window window, Supplier<Optional<EndReason>> earlyEnd, Runnable synced) {
    log.awaitRoom();
    long waiting = awaitNoConsumer(log.state);
    RoundEnd end = new RoundEnd(source, queue, clock, waiting, log.state.hasEndMessage());
    EndReason reason = reasonToEnd(log.state, earlyEnd, end);
    if (reason != null) {
      return reason;
    }
    log.write(LogLine.Consumer.CONSUMING);
    log.state.seen.beginConsumer();
    window.restart();
    SourceQueue.Overflow overflow =
        new SourceQueue.Overflow(SizeLimits.MAX_ITEM_BYTES, () -> new SpooledBody(source.log()));
    try (Subscription messages = queue.subscribe(window.size(), overflow)) {
      IntSupplier nextBatch = () -> takeBatch(messages, log, window, synced);
      while (reason == null && retry.stopToken().pause(Duration.ZERO)) {
        if (window.wantsOtherSize()) {
          end.count(drain(messages, log, nextBatch));
          window.adapt();
          messages.resume(window.size());
          log.write(LogLine.Consumer.RESIZED);
        } else {
          end.afterBatch(nextBatch.getAsInt(), log.state.hasEndMessage());
        }
        reason = reasonToEnd(log.state, earlyEnd, end);
      }
      drain(messages, log, nextBatch);
      messages.finish();
    }
    log.write(LogLine.Consumer.STOPPED);
    if (reason == null) {
      throw new StoppedException();
    }
    return reason;
  }

  /**
   * Cancels the consumer, and takes the messages that are on their way, because a requeue would
   * count against their limit. Returns how many there were.
   */
  private static int drain(Subscription messages, MessageLog log, IntSupplier nextBatch) {
    log.write(LogLine.Consumer.STOPPING);
    messages.cancel();
    int total = 0;
    int count;
    do {
      count = nextBatch.getAsInt();
      total += count;
    } while (count > 0 || !messages.isDrained());
    return total;
  }

  private @Nullable EndReason reasonToEnd(
      LogState state, Supplier<Optional<EndReason>> earlyEnd, RoundEnd end) {
    Optional<EndReason> early = earlyEnd.get();
    if (early.isPresent()) {
      return early.get();
    }
    if (state.items() >= LedgerSpec.MAX_ITEMS - 4L * Window.MAX_MESSAGES) {
      return EndReason.LOG_FULL;
    }
    EndReason reason = end.reason();
    return reason == null && state.seen.idsInRound() >= maxIds ? EndReason.TOO_MANY_IDS : reason;
  }

  private int takeBatch(Subscription messages, MessageLog log, Window window, Runnable synced) {
    List<Message> batch = messages.poll(POLL_INTERVAL);
    if (!batch.isEmpty()) {
      log.durably(() -> batch.forEach(message -> log.append(lineFor(message, log.state))));
      synced.run();
      for (Message message : batch) {
        window.count(message.size());
        message.large().ifPresent(SourceQueue.LargeBody::close);
      }
      messages.acknowledgeThrough(batch.getLast());
    }
    return batch.size();
  }

  private LogLine lineFor(Message message, LogState state) {
    LogLine line = state.lineFor(message);
    if (line instanceof LogLine.Item item && message.size() > source.maxItemBytes()) {
      LogLine.Oversized saved =
          new OversizedMessages(source.log()).save(item, message, state.oversized() + 1);
      say(
          "a message of %s bytes exceeds the limit of %s for an item. It is saved in %s."
              .formatted(
                  message.size(),
                  source.maxItemBytes(),
                  source.log().resolveSibling(saved.file())));
      return saved;
    }
    if (line instanceof LogLine.EndMessage end
        && end.stale()
        && source.until() instanceof Until.EndMessage) {
      say("the end message of an earlier round was delivered again. This round needs a new one.");
    }
    return line;
  }

  /**
   * Waits until no dead filler can hold messages of the queue, and returns how many are waiting.
   * Throws a configuration error if a consumer outlasts that time.
   *
   * <p>A quorum queue counts the consumer of a node that has died until that node is back. So as
   * many consumers may remain as this log has lost.
   */
  long awaitNoConsumer(LogState state) {
    long began = clock.getAsLong();
    boolean told = false;
    while (true) {
      SourceQueue.Depth depth = queue.depth();
      long waited = clock.getAsLong() - began;
      boolean expired = waited >= DEAD_CONNECTION_TIMEOUT.toNanos();
      if (depth.consumers() == 0 && (expired || !state.mayHaveHiddenConsumer())) {
        return depth.waiting();
      }
      if (depth.consumers() <= state.lostConsumers()
          && (expired || !state.hasUnstoppedConsumer())) {
        say(
            "the broker still counts %s of the queue %s, as it does while the node of a lost connection is down. Going on. If another program consumes the queue, stop it."
                .formatted(Texts.count(depth.consumers(), "consumer"), source.queue()));
        return depth.waiting();
      }
      GleanerException.refuseIf(
          expired,
          "The queue %s has another consumer, which would take some of the messages. Stop it, or give this Job a queue of its own."
              .formatted(source.queue()));
      if (!told && waited >= Duration.ofSeconds(1).toNanos()) {
        told = true;
        say(
            "another connection may hold messages of the queue %s. Waiting up to %s s for it to end."
                .formatted(source.queue(), DEAD_CONNECTION_TIMEOUT.toSeconds()));
      }
      retry.stopToken().goOnOrThrow(POLL_INTERVAL);
    }
  }

  private void say(String sentence) {
    retry.notices().say(sentence);
  }
}
