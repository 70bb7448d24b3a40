package io.gleaner.coordinator.runner;

import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.input.Until;
import io.gleaner.coordinator.messages.MessageSource;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.spi.JobRequest;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.InputRule;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes the list of a Job whose items are the messages of a queue. */
final class QueueMessages {
  private QueueMessages() {}

  /** Returns null if the Job has another kind of list. */
  static @Nullable MessageList of(JobRequest request) {
    JobRequest.SourceQueue queue = request.queue();
    return queue == null ? null : Checked.argument(() -> list(queue, request));
  }

  private static MessageList list(JobRequest.SourceQueue queue, JobRequest request) {
    MessageSource source =
        new MessageSource(
            queue.name(),
            Optional.ofNullable(queue.broker())
                .or(() -> Endpoints.sourceBroker(null, request.env())),
            Objects.requireNonNullElseGet(
                queue.log(),
                () -> MessageSource.defaultLog(Objects.requireNonNull(request.name()))),
            Objects.requireNonNullElseGet(queue.until(), Until.Drained::new),
            SizeLimits.MAX_ITEM_BYTES,
            Duration.ZERO);
    InputRule rule = InputRule.forNewJob(/* cleaned= */ true, 0);
    return new MessageList(source, rule, request.refresh(), Optional.empty());
  }
}
