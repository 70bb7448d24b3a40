package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.queue.SourceQueue.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the lines of a message log add up to. It is the same after writing them and after reading
 * them again, so a filler that is started again goes on where the last one died. Not thread-safe.
 */
final class LogState {
  final SeenMessages seen = new SeenMessages();
  final GivenUpHistory givenUp = new GivenUpHistory();

  /** The number of items in the log at the end of each round that has ended. */
  private final List<Long> itemsAtEnds = new ArrayList<>();

  private LogLine.@Nullable Header header;
  private int rounds;
  private long items;
  private long oversized;
  private LogLine.Consumer step = LogLine.Consumer.STOPPED;

  /** How many consumers have ended without stopping, and may still be counted by the broker. */
  private int lostConsumers;

  /** The fingerprint of the latest end message, or 0. */
  private long endMessage;

  private Tally round = new Tally("");

  /** What has happened in the last round. */
  private static final class Tally {
    final String queue;
    long items;
    long unfinishedBefore;
    long duplicates;
    long repeats;
    int consumers;
    boolean hasEndMessage;
    LogLine.@Nullable End end;

    Tally(String queue) {
      this.queue = queue;
    }
  }

  /** Returns whether a line can follow those so far. */
  boolean accepts(LogLine line) {
    if (header == null || line instanceof LogLine.Header) {
      return header == null && line instanceof LogLine.Header;
    }
    return line instanceof LogLine.GivenUp || (line instanceof LogLine.Round) != isRoundOpen();
  }

  void add(LogLine line) {
    if (line instanceof LogLine.Item item) {
      seen.add(item.fingerprint(), !item.id().isEmpty());
      items++;
      round.items++;
      round.repeats += item.repeat() ? 1 : 0;
    } else if (line instanceof LogLine.Header first) {
      header = first;
    } else if (line instanceof LogLine.Round next) {
      rounds++;
      round = new Tally(next.queue());
      round.unfinishedBefore = next.unfinished() < 0 ? items : next.unfinished();
    } else if (line instanceof LogLine.GivenUp all) {
      givenUp.add(all);
    } else if (line instanceof LogLine.Duplicate) {
      round.duplicates++;
    } else if (line instanceof LogLine.Oversized large) {
      seen.add(large.fingerprint(), !large.id().isEmpty());
      oversized++;
    } else if (line instanceof LogLine.EndMessage end && !end.stale()) {
      endMessage = SeenMessages.fingerprint(end.id(), end.body(), LoggedDetails.NONE);
      round.hasEndMessage = true;
    } else if (line instanceof LogLine.End end) {
      endRound(end);
    } else if (line instanceof LogLine.Consumer next) {
      if (next == LogLine.Consumer.CONSUMING) {
        forgetConsumer();
        round.consumers++;
      } else if (next != LogLine.Consumer.STOPPING) {
        seen.confirm();
      }
      step = next;
    }
  }

  private void forgetConsumer() {
    if (hasUnstoppedConsumer()) {
      seen.loseConsumer();
      lostConsumers++;
      step = LogLine.Consumer.STOPPED;
    }
  }

  private void endRound(LogLine.End end) {
    // A round that ends with its Job has not looked at the queue, so the next one must.
    if (end.waiting() >= 0) {
      forgetConsumer();
      lostConsumers = Math.min(lostConsumers, end.consumers());
    } else {
      seen.loseConsumer();
    }
    if (!end.reason().isEarly) {
      seen.forgetUnacknowledged();
    }
    round.end = end;
    itemsAtEnds.add(items);
    seen.forgetRound();
  }

  /** Returns the line for a message, whatever its size. */
  LogLine lineFor(Message message) {
    Bytes body = message.body();
    String id = message.id();
    LoggedDetails details = LoggedDetails.of(message.details());
    if (!message.isEnd() && !message.redelivered() && id.isEmpty()) {
      return new LogLine.Item(body, id, details, /* repeat= */ false);
    }
    // Release 0.6.0 did not log where a message came from.
    long bare = SeenMessages.fingerprint(id, body, LoggedDetails.NONE);
    if (message.isEnd()) {
      return new LogLine.EndMessage(body, id, details, isStale(message, bare));
    }
    long whole = SeenMessages.fingerprint(id, body, details);
    boolean again = message.redelivered();
    if (!id.isEmpty() && (isDuplicate(whole, again) || (again && isDuplicate(bare, again)))) {
      return new LogLine.Duplicate(id);
    }
    return new LogLine.Item(
        body, id, details, again && (seen.wasLoggedBefore(whole) || seen.wasLoggedBefore(bare)));
  }

  private boolean isDuplicate(long fingerprint, boolean redelivered) {
    return seen.isInRound(fingerprint) || (redelivered && seen.mayBeUnacknowledged(fingerprint));
  }

  /**
   * Returns whether an end message is that of an earlier round. One without an id may just look the
   * same, and have been sent to a consumer of this round that died. It then follows new messages.
   */
  private boolean isStale(Message end, long fingerprint) {
    return end.redelivered()
        && fingerprint == endMessage
        && !round.hasEndMessage
        && (!end.id().isEmpty() || round.consumers <= 1 || round.items == round.repeats);
  }

  Optional<LogLine.Header> header() {
    return Optional.ofNullable(header);
  }

  /** Returns the number of rounds that have begun. */
  int rounds() {
    return rounds;
  }

  boolean isRoundOpen() {
    return rounds > itemsAtEnds.size();
  }

  boolean hasEnded(int number) {
    return number <= itemsAtEnds.size();
  }

  long items() {
    return items;
  }

  /** Returns the number of items in the rounds up to this one. */
  long itemsThrough(int number) {
    return hasEnded(number) ? itemsAtEnds.get(number - 1) : items;
  }

  /** Returns the sentence that says how many messages may not have run, as far as the log knows. */
  String describeUnfinished() {
    return round.items + round.unfinishedBefore == 0
        ? "All of them have run or are given up."
        : "Up to %s of them may not have run: %s of the last round, and at most %s of earlier ones."
            .formatted(
                Texts.number(round.items + round.unfinishedBefore),
                Texts.number(round.items),
                Texts.number(round.unfinishedBefore));
  }

  long oversized() {
    return oversized;
  }

  boolean hasEndMessage() {
    return round.hasEndMessage;
  }

  /** Returns whether a consumer that the broker does not count may still hold messages. */
  boolean mayHaveHiddenConsumer() {
    return step == LogLine.Consumer.STOPPING;
  }

  /** Returns whether the latest consumer has ended without saying that it holds no messages. */
  boolean hasUnstoppedConsumer() {
    return step != LogLine.Consumer.STOPPED;
  }

  /** Returns how many of the consumers that the broker counts may be dead ones of this log. */
  int lostConsumers() {
    return lostConsumers + (hasUnstoppedConsumer() ? 1 : 0);
  }

  /** Reports the last round, if it has ended. */
  void summarizeTo(Notices notices) {
    LogLine.End end = round.end;
    if (end != null && (round.repeats > 0 || end.reason().isEarly)) {
      notices.say(summary(end));
    } else if (end != null) {
      notices.remark(summary(end));
    }
  }

  private String summary(LogLine.End end) {
    StringBuilder text =
        new StringBuilder(
            "round %s took %s from the queue %s, and ended %sbecause %s."
                .formatted(
                    rounds,
                    Texts.count(round.items, "message"),
                    round.queue,
                    end.reason().isEarly ? "early " : "",
                    end.reason().clause));
    if (round.duplicates > 0) {
      text.append(" Duplicates left out: %s.".formatted(Texts.number(round.duplicates)));
    }
    if (round.repeats > 0) {
      text.append(
          " Possible repeats, which were redelivered, equal a logged message and are kept: %s."
              .formatted(Texts.number(round.repeats)));
    }
    if (end.waiting() >= 0) {
      text.append(" Still waiting: %s.".formatted(Texts.number(end.waiting())));
    }
    return text.toString();
  }
}
