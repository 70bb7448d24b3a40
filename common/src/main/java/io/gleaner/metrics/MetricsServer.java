package io.gleaner.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gleaner.config.Authority;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Answers whoever asks for {@code /metrics}; one who is slow holds up nobody. */
public record MetricsServer(HttpServer server) implements AutoCloseable {
  /** In how many seconds a request must have come; without it, one who stalls keeps a thread. */
  private static final String PATIENCE = "sun.net.httpserver.maxReqTime";

  /** Answers with a text that must not wait, at port 0 for any; or a configuration error. */
  public static MetricsServer start(Authority.Host place, Supplier<String> text) {
    try {
      HttpServer server = listen(new InetSocketAddress(place.name(), place.port()));
      server.createContext("/metrics", exchange -> answer(exchange, text));
      server.setExecutor(Executors.newCachedThreadPool(DaemonThreads.named("metrics")));
      server.start();
      return new MetricsServer(server);
    } catch (IOException | IllegalArgumentException e) {
      throw GleanerException.configuration(
          "Nobody can listen for Prometheus at %s (%s): give --metrics another port."
              .formatted(place, Objects.requireNonNullElse(e.getMessage(), "no such host")));
    }
  }

  /** A server, not started, that sends away who does not say soon what he wants. */
  public static HttpServer listen(InetSocketAddress address) throws IOException {
    System.setProperty(PATIENCE, System.getProperty(PATIENCE, "10"));
    return HttpServer.create(address, 0);
  }

  private static void answer(HttpExchange exchange, Supplier<String> text) throws IOException {
    try (exchange) {
      byte[] body = text.get().getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", PrometheusTextFormatWriter.CONTENT_TYPE);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
