package io.gleaner.ledger.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.servers.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs the installed Redis for one test, on a free loopback port and in a temporary folder. */
public final class InstalledRedis implements AutoCloseable {
  private static final String BINARY = installed();

  private final Path folder;
  private final int port = Ports.reserve();
  private final List<String> settings;
  private Process process;

  private InstalledRedis(Path folder, List<String> settings) {
    this.folder = folder;
    this.settings = settings;
    this.process = launch();
  }

  /**
   * Starts a server that syncs before every reply. Further settings are given as on Redis' command
   * line.
   */
  public static InstalledRedis start(String... settings) {
    try {
      Path folder = Files.createTempDirectory("redis-");
      InstalledRedis redis = new InstalledRedis(folder, List.of(settings));
      redis.awaitUp();
      return redis;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts a sentinel with a quorum of one that watches a primary under the name {@code main}. The
   * sentinel discovers the replicas itself.
   */
  public static InstalledRedis startSentinel(InstalledRedis primary) {
    return start(
        "--sentinel",
        "--sentinel monitor main 127.0.0.1 " + primary.port + " 1",
        "--sentinel down-after-milliseconds main 500");
  }

  /** Starts a cluster of two nodes, of which the first has the hash slots below 8192. */
  public static List<InstalledRedis> startCluster() {
    InstalledRedis low = start("--cluster-enabled", "yes");
    InstalledRedis high = start("--cluster-enabled", "yes");
    low.tell("CLUSTER ADDSLOTS " + slots(0, 8_192));
    high.tell("CLUSTER ADDSLOTS " + slots(8_192, 16_384));
    low.tell("CLUSTER MEET 127.0.0.1 " + high.port);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            Stream.of(low, high).noneMatch(it -> it.tell("GET any").startsWith("-CLUSTERDOWN")));
    return List.of(low, high);
  }

  private static String slots(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).collect(Collectors.joining(" "));
  }

  /** Returns the server's address. */
  public URI uri() {
    return URI.create("redis://127.0.0.1:" + port);
  }

  /** Returns the folder with the server's data. */
  public Path folder() {
    return folder;
  }

  /** Returns the server's port. */
  public int port() {
    return port;
  }

  /** Sends an inline command, and returns the first line of the reply. */
  public String tell(String command) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        BufferedReader answer =
            new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
      socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
      return answer.readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns true if the server has the command WAITAOF, which came with version 7.2. */
  public boolean hasWaitAof() {
    return !tell("WAITAOF 0 0 1").startsWith("-");
  }

  /** Kills the server without letting it save. The operating system's caches survive. */
  public void kill() {
    process.destroyForcibly();
    process.onExit().join();
  }

  /**
   * Starts the server again from its files, with the same settings, and waits until it has loaded
   * them.
   */
  public void startAgain() {
    process = launch();
    awaitUp();
  }

  /**
   * Copies the server's files to a new folder. The copy is a valid backup if the server is not
   * running.
   */
  public Path copy() {
    try {
      Path copy = Files.createTempDirectory("redis-copy-");
      copy(folder, copy);
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the server's files with a backup. The server must not be running. */
  public void putBack(Path copy) {
    try {
      remove(folder);
      Files.createDirectory(folder);
      copy(copy, folder);
      remove(copy);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(path -> !path.equals(from)).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private static void remove(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }

  /** Stops or continues the process without closing its connections. */
  public void signal(String name) {
    try {
      new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().onExit().join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    kill();
    try {
      remove(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Process launch() {
    try {
      // A sentinel needs a writable configuration file.
      Path notes = Files.write(folder.resolve("redis.conf"), new byte[0]);
      List<String> command = new ArrayList<>(List.of(BINARY, notes.toString()));
      command.addAll(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1"));
      command.addAll(List.of("--dir", folder.toString(), "--save", ""));
      command.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
      command.addAll(settings);
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(folder.resolve("redis.log").toFile())
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Uses none of the program's classes, which the tests of the packaged program do not have. */
  private static String installed() {
    return Stream.of("redis-server", "valkey-server")
        .flatMap(name ->
            Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(folder -> Path.of(folder, name)))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "the tests need a redis-server or valkey-server: install one"))
        .toString();
  }

  /**
   * Redis opens its port before it has loaded its data. Any other reply to PING, such as a demand
   * for a password, shows that it has started.
   */
  private void awaitUp() {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptions()
        .until(() -> !tell("PING").startsWith("-LOADING"));
  }
}
