package io.gleaner.options;

import io.gleaner.endpoint.Endpoints;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options that locate the broker and the ledger. */
public class ServerOptions {
  @Option(
      names = "--broker",
      paramLabel = "URI",
      description =
          "URI of the RabbitMQ server that holds the queue of items:"
              + " amqp(s)://user:password@host:port. Default: $GLEANER_BROKER.")
  private @Nullable String broker;

  @Option(
      names = "--ledger",
      paramLabel = "URI",
      description =
          "URI of the Redis server that records the Job's progress and results:"
              + " redis(s)://user:password@host:port. Default: $GLEANER_LEDGER.")
  private @Nullable String ledger;

  @Option(
      names = "--broker-file",
      paramLabel = "FILE",
      description =
          "Read the --broker URI from FILE, which keeps its password off the command line."
              + " Default: $GLEANER_BROKER_FILE.")
  private @Nullable String brokerFile;

  @Option(
      names = "--ledger-file",
      paramLabel = "FILE",
      description =
          "Read the --ledger URI from FILE, which keeps its password off the command line."
              + " Default: $GLEANER_LEDGER_FILE.")
  private @Nullable String ledgerFile;

  @Option(
      names = "--await-servers",
      paramLabel = "D",
      defaultValue = "0",
      converter = Converters.OfDuration.class,
      description =
          "If the broker or ledger is not reachable at startup, keep trying for this"
              + " duration, such as 30s or 2m. Default: 0, which fails at once.")
  private Duration awaitServers = Duration.ZERO;

  /**
   * Returns the servers configured by options or environment variables, or empty if there are none.
   */
  public Optional<Endpoints> endpoints(Map<String, String> env) {
    Map<String, @Nullable String> given = new HashMap<>();
    given.put("--broker", broker);
    given.put("--ledger", ledger);
    given.put("--broker-file", brokerFile);
    given.put("--ledger-file", ledgerFile);
    return Endpoints.find(given, env);
  }

  /** Returns the URIs that were given directly on the command line. They may contain passwords. */
  public List<String> uris() {
    return Stream.of(broker, ledger).filter(Objects::nonNull).toList();
  }

  /** Returns how long to wait at startup for servers that are not reachable yet. */
  public Duration awaitServers() {
    return awaitServers;
  }
}
