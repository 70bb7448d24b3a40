package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.Until;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Where a Job's messages come from, and how they are taken.
 *
 * @param broker the queue's broker, or empty for that of the Job
 * @param brokerTimeout how long to wait for a broker that is unreachable at the start
 */
public record MessageSource(
    String queue,
    Optional<ServerUri> broker,
    Path log,
    Until until,
    int maxItemBytes,
    Duration brokerTimeout) {
  private static final int MAX_NAME_BYTES = 255;

  public MessageSource {
    GleanerException.refuseIf(
        queue.isEmpty() || Bytes.utf8(queue).size() > MAX_NAME_BYTES,
        "The name of a queue must have between 1 and 255 bytes.");
    GleanerException.refuseIf(
        queue.startsWith(QueueNames.of("").items()),
        "Messages cannot be taken from %s, because queues whose names begin with gleaner. belong to Jobs. Publish them to a queue of your own."
            .formatted(queue));
  }

  /** Returns the log of a Job for which none is named. */
  public static Path defaultLog(JobName job) {
    return Path.of(job + ".messages.jsonl");
  }
}
