package io.gleaner.faults.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.faults.process.Command;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.servers.Promised;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A running RabbitMQ and Redis of the test's own, and what is stored on them.
 *
 * @param backend provides the broker; its ledger is never started
 * @param nodes the one Redis, or the nodes of a cluster
 */
record Servers(Backend backend, List<InstalledRedis> nodes) implements AutoCloseable {
  /** How Redis is deployed. */
  enum Redis {
    SINGLE,
    CLUSTER
  }

  /** Starts the servers, or skips the test if they are not installed. */
  static Servers start(Redis redis) {
    NativeBackend.missing().ifPresent(why -> Promised.missing("servers", why));
    Servers servers =
        new Servers(
            NativeBackend.create(Fsync.ALWAYS),
            redis == Redis.CLUSTER
                ? InstalledRedis.startCluster()
                : List.of(InstalledRedis.start()));
    try {
      servers.backend.broker().start();
      return servers;
    } catch (RuntimeException e) {
      servers.close();
      throw e;
    }
  }

  /** Returns the variables from which {@link Gleaner#connect()} learns of these servers. */
  Map<String, String> variables() {
    return Map.of("GLEANER_BROKER", broker(), "GLEANER_LEDGER", nodes.getFirst().uri().toString());
  }

  GleanerClient connect() {
    return Gleaner.connect(URI.create(broker()), nodes.getFirst().uri());
  }

  private String broker() {
    return backend.brokerUri("127.0.0.1:" + backend.broker().port());
  }

  void restartBroker() {
    backend.broker().stop();
    backend.broker().start();
  }

  /** Shuts every node of Redis down cleanly, and starts them again. */
  void restartRedis() {
    // The server answers this command by closing the connection, once it has synced its files.
    nodes.forEach(node -> node.tell("SHUTDOWN"));
    killRedis();
  }

  /** Kills every node of Redis, and starts them again. */
  void killRedis() {
    nodes.forEach(InstalledRedis::kill);
    nodes.forEach(InstalledRedis::startAgain);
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

  void assertNothingIsLeftOf(String job) {
    // A deleted Job leaves a tombstone, which expires.
    assertThat(redisCli("KEYS", "*" + job + "*")).isSubsetOf("gleaner:{" + job + "}:tombstone");
    assertThat(queues(job)).isEmpty();
  }

  /** Sends a command to each node of Redis, and returns the lines of the replies. */
  List<String> redisCli(String... words) {
    return nodes.stream()
        .map(
            node -> Stream.concat(Stream.of("redis-cli", "-p", "" + node.port()), Stream.of(words)))
        .flatMap(command -> Command.output(command.toList()).lines())
        .filter(line -> !line.isEmpty())
        .toList();
  }

  @Override
  public void close() {
    try (backend) {
      nodes.forEach(InstalledRedis::close);
    }
  }
}
