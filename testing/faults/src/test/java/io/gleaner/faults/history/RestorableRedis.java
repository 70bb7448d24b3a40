package io.gleaner.faults.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.faults.servers.Ports;
import io.gleaner.simulation.history.Project;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A redis-server of one test, which can be restarted with an earlier copy of its files. */
final class RestorableRedis implements AutoCloseable {
  private final Path data;
  private final Path saved;
  private final Path log;
  private final int port = Ports.reserve();
  private Process process;

  RestorableRedis(Path folder) throws IOException {
    data = Files.createDirectories(folder.resolve("redis"));
    saved = folder.resolve("redis-saved");
    log = folder.resolve("redis.log");
    process = start();
  }

  String uri() {
    return "redis://127.0.0.1:" + port;
  }

  /** Copies the append-only file, which is a valid state at any length. */
  void snapshot() throws IOException {
    replace(saved, data);
  }

  void rollBack() throws IOException {
    close();
    replace(data, saved);
    process = start();
  }

  /** Returns whether a connection has a name that begins like this. */
  boolean hasClient(String name) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        BufferedReader reply =
            new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
      socket.getOutputStream().write("CLIENT LIST\r\nQUIT\r\n".getBytes(UTF_8));
      return reply.lines().anyMatch(line -> line.contains(" name=" + name));
    }
  }

  private Process start() throws IOException {
    List<String> command =
        List.of(
            "redis-server",
            "--bind",
            "127.0.0.1",
            "--port",
            Integer.toString(port),
            "--appendonly",
            "yes",
            "--appendfsync",
            "always",
            "--save",
            "");
    Process started =
        new ProcessBuilder(command)
            .directory(data.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !started.isAlive() || Files.readString(log).contains("Ready to accept"));
    if (!started.isAlive()) {
      throw new IOException("Redis did not start: " + Files.readString(log));
    }
    return started;
  }

  private static void replace(Path target, Path source) throws IOException {
    Project.delete(target);
    try (Stream<Path> tree = Files.walk(source)) {
      for (Path entry : tree.toList()) {
        Files.copy(entry, target.resolve(source.relativize(entry)));
      }
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
