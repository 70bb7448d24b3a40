package io.gleaner.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gleaner.endpoint.Authority;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Serves {@code /metrics} over HTTP. Each request has its own thread, so a slow client does not
 * delay others.
 */
public record MetricsServer(HttpServer server) implements AutoCloseable {
  /**
   * The JDK property that limits how many seconds a client may take to send its request. Without a
   * limit, a stalled client would occupy a thread forever.
   */
  private static final String MAX_REQUEST_TIME_PROPERTY = "sun.net.httpserver.maxReqTime";

  /**
   * Starts a server at the given address. Port 0 selects any free port.
   *
   * @param text supplies the body of each response, and must not block
   * @throws GleanerException a configuration error if the address cannot be bound
   */
  public static MetricsServer start(Authority.Host address, Supplier<String> text) {
    try {
      HttpServer server = listen(new InetSocketAddress(address.name(), address.port()));
      server.createContext("/metrics", exchange -> answer(exchange, text));
      server.setExecutor(Executors.newCachedThreadPool(DaemonThreads.named("metrics")));
      server.start();
      return new MetricsServer(server);
    } catch (IOException | IllegalArgumentException e) {
      throw GleanerException.configuration(
          "Cannot serve metrics at %s (%s): give --metrics another address or port."
              .formatted(address, Objects.requireNonNullElse(e.getMessage(), "no such host")));
    }
  }

  /**
   * Creates an HTTP server, without starting it, that disconnects clients that are too slow to send
   * their request.
   */
  public static HttpServer listen(InetSocketAddress address) throws IOException {
    System.setProperty(
        MAX_REQUEST_TIME_PROPERTY, System.getProperty(MAX_REQUEST_TIME_PROPERTY, "10"));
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
