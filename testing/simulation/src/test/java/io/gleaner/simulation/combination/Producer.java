package io.gleaner.simulation.combination;

import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.input.Until;
import io.gleaner.coordinator.messages.MessageSource;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.InputRule;
import io.gleaner.queue.amqp.RealBroker;
import io.gleaner.queue.amqp.UserQueue;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Supplies the items of one round as messages, on a queue that exists until it is closed. */
final class Producer implements AutoCloseable {

  private final UserQueue queue;
  private final MessageList messages;

  Producer(DrawnOptions options) {
    String type = options.draw().random("source type").nextBoolean() ? "classic" : "quorum";
    queue = UserQueue.declare(RealBroker.uri(), false, Map.of("x-queue-type", type));
    messages =
        new MessageList(
            new MessageSource(
                queue.name(),
                Optional.of(Endpoints.sourceBroker(URI.create(queue.broker()))),
                options.messageLog(),
                new Until.EndMessage(),
                1 << 16,
                Duration.ofMinutes(1)),
            InputRule.RAW,
            options.draw().has(Feature.REFRESH),
            Optional.empty());
  }

  MessageList messages() {
    return messages;
  }

  /** Publishes every line twice under one id, as after lost confirmations, and ends the round. */
  void publish(List<String> lines) {
    queue.publish(lines, /* withIds= */ true);
    queue.publish(lines, /* withIds= */ true);
    queue.publishEnd();
  }

  @Override
  public void close() {
    try (queue) {
      messages.close();
    }
  }
}
