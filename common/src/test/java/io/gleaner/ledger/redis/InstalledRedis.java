package io.gleaner.ledger.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.process.Executables;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A Redis of a test's own, from the one that is installed on this machine, on a free loopback port
 * and in a folder of its own.
 */
public final class InstalledRedis implements AutoCloseable {
  private static final String BINARY = installed();

  private final Path folder;
  private final Socket reservation;
  private final int port;
  private final List<String> settings;
  private Process process;

  private InstalledRedis(Path folder, Socket reservation, List<String> settings) {
    this.folder = folder;
    this.reservation = reservation;
    this.port = reservation.getLocalPort();
    this.settings = settings;
    this.process = launch();
  }

  /** Starts one that syncs before every answer; further settings as on Redis' command line. */
  public static InstalledRedis start(String... settings) {
    try {
      // Bound, but not listening: the server may have the port, and nobody else is given it.
      Socket reservation = new Socket();
      reservation.setReuseAddress(true);
      reservation.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Path folder = Files.createTempDirectory("redis-");
      InstalledRedis redis = new InstalledRedis(folder, reservation, List.of(settings));
      redis.awaitUp();
      return redis;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts a sentinel that watches a primary under the name {@code main} and decides alone.
   *
   * @param primary with its replicas, which the sentinel finds by itself
   */
  public static InstalledRedis startSentinel(InstalledRedis primary) {
    return start(
        "--sentinel",
        "--sentinel monitor main 127.0.0.1 " + primary.port + " 1",
        "--sentinel down-after-milliseconds main 500");
  }

  /** Where it is. */
  public URI uri() {
    return URI.create("redis://127.0.0.1:" + port);
  }

  /** The port alone. */
  public int port() {
    return port;
  }

  /** Says something to it in a line of its own, and returns the first line of its answer. */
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

  /** Kills it as a power cut would (the operating system's caches survive). */
  public void kill() {
    process.destroyForcibly();
    process.onExit().join();
  }

  /** Starts it again from its files, with the same settings. */
  public void startAgain() {
    process = launch();
    awaitUp();
  }

  /** The server's files as they are: a backup, if it does not run. */
  public Path copy() {
    try {
      Path copy = Files.createTempDirectory("redis-copy-");
      copy(folder, copy);
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Puts a backup back, in the place of what is there; the server must not run. */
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
    try (reservation) {
      remove(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Process launch() {
    try {
      // A sentinel wants a file to write to.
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

  private static String installed() {
    return Stream.of("redis-server", "valkey-server")
        .flatMap(name -> Executables.onPath(name, System.getenv()).stream())
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the tests need a redis-server or valkey-server: install one"))
        .toString();
  }

  private void awaitUp() {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptions()
        .until(
            () -> {
              try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
              }
            });
  }
}
