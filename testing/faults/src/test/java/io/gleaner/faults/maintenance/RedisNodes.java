package io.gleaner.faults.maintenance;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.servers.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** The Redis servers and sentinels of one test, which are identified by their loopback ports. */
final class RedisNodes implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Path folder;
  private final Map<Integer, Process> processes = new LinkedHashMap<>();

  RedisNodes(Path folder) {
    this.folder = folder;
  }

  /** Starts a server with further lines of configuration. */
  int startServer(String... settings) throws IOException {
    String common = "appendonly yes\nappendfsync always\nsave \"\"\nrepl-diskless-sync-delay 0\n";
    return start(common + String.join("\n", settings), List.of());
  }

  /** Starts a primary and its replicas, and returns them in that order. */
  List<Integer> startGroup(int replicas) throws IOException {
    List<Integer> group = new ArrayList<>(List.of(startServer()));
    while (group.size() <= replicas) {
      group.add(startServer("replicaof 127.0.0.1 " + group.get(0)));
    }
    awaitReplicas(group.get(0), replicas);
    return group;
  }

  /** Starts a sentinel that knows the primary as {@code main}. */
  int startSentinel(int primary) throws IOException {
    return start("sentinel monitor main 127.0.0.1 " + primary + " 2", List.of("--sentinel"));
  }

  private int start(String settings, List<String> options) throws IOException {
    int port = Ports.reserve();
    Path home = Files.createDirectories(folder.resolve("redis-" + port));
    Path file = home.resolve("redis.conf");
    Files.writeString(file, "bind 127.0.0.1\nport " + port + "\n" + settings + "\n");
    List<String> command = new ArrayList<>(List.of("redis-server", file.toString()));
    command.addAll(options);
    processes.put(
        port,
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile())
            .start());
    Polling.require(TIMEOUT, "Redis has started", () -> Command.quietly(client(port, "PING")));
    return port;
  }

  /** Sends a command whose words are separated by spaces, and returns the reply. */
  static String send(int port, String command) {
    return Command.output(client(port, command)).strip();
  }

  private static List<String> client(int port, String command) {
    return List.of(("redis-cli -h 127.0.0.1 -p " + port + " " + command).split(" ", -1));
  }

  /** Waits until a server is a primary with this many replicas online. */
  static void awaitReplicas(int primary, int replicas) {
    await(
        "the primary has " + replicas + " replicas",
        () -> {
          String info = send(primary, "INFO replication");
          return info.contains("role:master")
              && info.lines().filter(line -> line.contains("state=online")).count() == replicas;
        });
  }

  /** Polls slowly, because most conditions start a process. */
  static void await(String what, BooleanSupplier condition) {
    Awaitility.await(what)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(250))
        .atMost(TIMEOUT)
        .until(condition::getAsBoolean);
  }

  /** Returns the servers as a URI lists them. */
  static String hosts(List<Integer> ports) {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  void kill(int port) {
    Process process = processes.remove(port);
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  @Override
  public void close() {
    List.copyOf(processes.keySet()).forEach(this::kill);
  }
}
