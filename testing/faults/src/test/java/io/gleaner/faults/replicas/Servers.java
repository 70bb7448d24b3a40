package io.gleaner.faults.replicas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** A RabbitMQ and a Redis of the test's own, and what is stored on them. */
record Servers(Backend backend) implements AutoCloseable {
  /** Returns servers that are not started yet, or skips the test if they are not installed. */
  static Servers create() {
    NativeBackend.missing().ifPresent(why -> Promised.missing("servers", why));
    return new Servers(NativeBackend.create(Fsync.ALWAYS));
  }

  /** Returns the variables from which {@link Gleaner#connect()} learns of these servers. */
  Map<String, String> variables() {
    return Map.of("GLEANER_BROKER", broker(), "GLEANER_LEDGER", ledger());
  }

  GleanerClient connect() {
    return Gleaner.connect(URI.create(broker()), URI.create(ledger()));
  }

  private String broker() {
    return backend.brokerUri("127.0.0.1:" + backend.broker().port());
  }

  private String ledger() {
    return backend.ledgerUri("127.0.0.1:" + backend.ledger().port());
  }

  String rabbitmqctl(String... arguments) {
    return NativeBackend.controlBroker(backend, arguments);
  }

  /** Returns the queues whose names contain a text. */
  List<String> queues(String text) {
    return rabbitmqctl("list_queues", "--silent", "name")
        .lines()
        .filter(name -> name.contains(text))
        .toList();
  }

  /** Returns the keys in Redis whose names contain a text. */
  List<String> keys(String text) throws IOException {
    String port = Integer.toString(backend.ledger().port());
    ProcessBuilder builder = new ProcessBuilder("redis-cli", "-p", port, "KEYS", "*" + text + "*");
    builder.environment().put("REDISCLI_AUTH", backend.secret());
    byte[] output = builder.redirectErrorStream(true).start().getInputStream().readAllBytes();
    return new String(output, UTF_8).lines().filter(line -> !line.isEmpty()).toList();
  }

  @Override
  public void close() {
    backend.close();
  }
}
