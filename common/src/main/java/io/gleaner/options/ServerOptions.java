package io.gleaner.options;

import io.gleaner.config.Endpoints;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that say where the servers are. */
public class ServerOptions {
  @Option(
      names = "--broker",
      paramLabel = "URI",
      description = "The broker, amqp(s)://user:password@host:port. Default: $GLEANER_BROKER.")
  private @Nullable String broker;

  @Option(
      names = "--ledger",
      paramLabel = "URI",
      description =
          "The Redis of the ledger, redis(s)://user:password@host:port. Default: $GLEANER_LEDGER.")
  private @Nullable String ledger;

  @Option(
      names = "--broker-file",
      paramLabel = "FILE",
      description = "A file that holds the broker's URI. Default: $GLEANER_BROKER_FILE.")
  private @Nullable String brokerFile;

  @Option(
      names = "--ledger-file",
      paramLabel = "FILE",
      description = "A file that holds the ledger's URI. Default: $GLEANER_LEDGER_FILE.")
  private @Nullable String ledgerFile;

  @Option(
      names = "--await-servers",
      paramLabel = "D",
      defaultValue = "0",
      converter = Converters.OfDuration.class,
      description =
          "How long to wait at the start for configured servers that do not answer yet. Default:"
              + " not at all.")
  private Duration awaitServers = Duration.ZERO;

  /** The servers that were configured; empty if none was. */
  public Optional<Endpoints> endpoints(Map<String, String> env) {
    Map<String, @Nullable String> given = new HashMap<>();
    given.put("--broker", broker);
    given.put("--ledger", ledger);
    given.put("--broker-file", brokerFile);
    given.put("--ledger-file", ledgerFile);
    return Endpoints.find(given, env);
  }

  /** The URIs that were given as options: they may hold passwords. */
  public List<String> uris() {
    return Stream.of(broker, ledger).filter(Objects::nonNull).toList();
  }

  /** How long to wait at the start for servers that do not answer yet. */
  public Duration awaitServers() {
    return awaitServers;
  }
}
