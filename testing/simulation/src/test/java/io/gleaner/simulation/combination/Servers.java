package io.gleaner.simulation.combination;

import static org.awaitility.Awaitility.await;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.RealBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The servers of one draw: its own Redis, with a replica if it fails over, and the build's
 * RabbitMQ.
 */
final class Servers implements AutoCloseable {

  private final List<InstalledRedis> nodes = new ArrayList<>();
  private int primary;

  Endpoints start(Draw draw, Path folder) throws IOException {
    startNode(folder.resolve("primary"), "--repl-diskless-sync-delay 0");
    if (draw.has(Feature.FAILOVER)) {
      startNode(folder.resolve("replica"), "--replicaof 127.0.0.1 " + nodes.get(0).port());
      // From then on, the replica's files have all that it has confirmed.
      await()
          .until(() ->
              info(0).contains("state=online")
                  && Stream.of(
                          "master_link_status:up",
                          "aof_enabled:1",
                          "aof_rewrite_in_progress:0",
                          "aof_rewrite_scheduled:0")
                      .allMatch(info(1)::contains));
    }
    String ledger =
        "redis://" + String.join(",", nodes.stream().map(it -> it.uri().getAuthority()).toList());
    return Endpoints.of(draw.has(Feature.RABBITMQ) ? RealBroker.uri() : ledger, ledger);
  }

  private void startNode(Path data, String setting) throws IOException {
    List<String> words = new ArrayList<>(List.of(setting.split(" ", -1)));
    words.addAll(List.of("--dir", Files.createDirectory(data).toString()));
    nodes.add(InstalledRedis.start(words.toArray(String[]::new)));
  }

  private String info(int node) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.get(node).port())) {
      socket.getOutputStream().write("INFO\r\nQUIT\r\n".getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  void freezePrimary() {
    nodes.get(primary).signal("STOP");
  }

  void thawPrimary() {
    nodes.get(primary).signal("CONT");
  }

  /** Makes the replica miss all further writes, so that no barrier passes. */
  void freezeReplica() {
    nodes.get(1).signal("STOP");
  }

  /** Kills the primary and promotes the replica, whose restart drops the writes in its socket. */
  void failOver() {
    nodes.forEach(InstalledRedis::kill);
    primary = 1;
    nodes.get(primary).startAgain();
    await().until(() -> nodes.get(primary).tell("REPLICAOF NO ONE").equals("+OK"));
  }

  @Override
  public void close() {
    nodes.forEach(InstalledRedis::close);
  }
}
