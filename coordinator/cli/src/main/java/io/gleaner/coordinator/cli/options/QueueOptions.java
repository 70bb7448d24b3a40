package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.config.JobValues;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.input.Until;
import io.gleaner.coordinator.messages.MessageSource;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that take a Job's items from a queue to which other programs publish. */
public final class QueueOptions {
  @Option(
      names = "--from-queue",
      paramLabel = "NAME",
      description =
          "Take the items from this RabbitMQ queue, one per message. Any program may publish to it. Needs --job.")
  private @Nullable String queue;

  @Option(
      names = "--from-broker-file",
      paramLabel = "FILE",
      description =
          "Read from FILE the URI of the RabbitMQ server that holds the queue named by --from-queue. The URI includes the virtual host. Default: the URI in $GLEANER_FROM_BROKER, or else the Job's broker.")
  private @Nullable String brokerFile;

  @Option(
      names = "--message-log",
      paramLabel = "FILE",
      description =
          "Keep the messages of --from-queue in FILE. Once a message has been taken from the queue, FILE holds its only copy. Default: JOB.messages.jsonl in the working folder.")
  private @Nullable Path log;

  @Option(
      names = "--until",
      paramLabel = "end|D",
      description =
          "Choose when --from-queue stops taking messages. With 'end', it stops after a message with the header gleaner-end. With a duration such as 30s, it stops when no message has arrived for that long. Default: take only the messages that are already in the queue.")
  private @Nullable String until;

  boolean isGiven() {
    return queue != null;
  }

  void check() {
    require(
        isGiven() || (brokerFile == null && log == null && until == null),
        "--from-broker-file, --message-log and --until work only with --from-queue.");
  }

  MessageSource source(JobName job, int maxItemBytes, CommonOptions common) {
    Map<String, String> env = common.context.env();
    JobValues values = new JobValues(env);
    return new MessageSource(
        Objects.requireNonNull(queue),
        Endpoints.sourceBroker(brokerFile, env)
            .or(() -> values.fromBrokerFile().flatMap(file -> Endpoints.sourceBroker(file, env))),
        log != null ? log : values.messageFolder().resolve(MessageSource.defaultLog(job)),
        until == null ? new Until.Drained() : Until.parse(until),
        maxItemBytes,
        common.awaitServers());
  }
}
