package io.gleaner.options;

import io.gleaner.endpoint.Authority;
import io.gleaner.failure.GleanerException;
import io.gleaner.metrics.MetricsServer;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --metrics} option, which serves metrics for Prometheus. */
public final class MetricsOptions {
  @Option(
      names = "--metrics",
      paramLabel = "[HOST:]PORT",
      description =
          "Serve Prometheus metrics at http://HOST:PORT/metrics. HOST defaults to"
              + " 127.0.0.1; use 0.0.0.0 to accept connections from other machines.")
  private @Nullable String address;

  /** Returns whether {@code --metrics} was given. */
  public boolean given() {
    return address != null;
  }

  /**
   * Starts the metrics server, or returns null if {@code --metrics} was not given. Throws a
   * configuration error if the address is invalid or cannot be bound.
   *
   * @param text supplies the current metrics for each request, and must not block
   */
  public @Nullable MetricsServer serve(Supplier<String> text) {
    if (address == null) {
      return null;
    }
    Optional<Authority> authority =
        Authority.parse(address.matches("\\d+") ? "127.0.0.1:" + address : address, 9464);
    GleanerException.refuseIf(
        authority.isEmpty(), "--metrics must be PORT or HOST:PORT, not " + address + ".");
    return MetricsServer.start(authority.get().hosts().get(0), text);
  }
}
