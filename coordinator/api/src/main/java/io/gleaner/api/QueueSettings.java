package io.gleaner.api;

import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.messages.MessageSource;
import io.gleaner.coordinator.messages.Until;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.InputRule;
import io.gleaner.notation.JobName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a builder was told about taking its items from a queue. */
final class QueueSettings {
  @Nullable String name;
  @Nullable ServerUri broker;
  @Nullable Path log;
  @Nullable Until until;

  /**
   * Returns the list of messages, if a queue is named. Throws a configuration error if the settings
   * do not go together.
   */
  Optional<MessageList> list(@Nullable JobName job, boolean refresh, Map<String, String> env) {
    if (name == null) {
      GleanerException.refuseIf(
          broker != null || log != null || until != null,
          "fromBroker, messageLog, untilEndMessage and untilSilence work only with itemsFromQueue.");
      return Optional.empty();
    }
    if (job == null) {
      throw GleanerException.configuration(
          "itemsFromQueue needs a name for the Job and its log: use Gleaner.job(name).");
    }
    MessageSource source =
        new MessageSource(
            name,
            broker != null ? Optional.of(broker) : Endpoints.sourceBroker(null, env),
            log != null ? log : MessageSource.defaultLog(job),
            until != null ? until : new Until.Drained(),
            SizeLimits.MAX_ITEM_BYTES,
            Duration.ZERO);
    InputRule rule = InputRule.forNewJob(/* cleaned= */ true, 0);
    return Optional.of(new MessageList(source, rule, refresh, Optional.empty()));
  }
}
