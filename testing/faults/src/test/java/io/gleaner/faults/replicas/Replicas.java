package io.gleaner.faults.replicas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.Signal;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Starts the JVMs of a service, each with a log in a folder. Closing it kills them. */
final class Replicas implements AutoCloseable {
  /** How long a test waits for any one step. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Runs a command in a mount namespace in which all mounts that can hold files are read-only. */
  private static final List<String> READ_ONLY =
      List.of(
          "unshare",
          "--map-root-user",
          "--mount",
          "sh",
          "-ec",
          """
          for target in $(findmnt -rn -O rw -t noproc,sysfs,devpts,mqueue,cgroup,cgroup2 -o TARGET); do
            mount -o remount,bind,ro "$target" || ! test -w "$target"
          done
          exec "$@"
          """,
          "sh");

  private final Path folder;
  private final Map<String, String> variables;
  private final List<String> launcher;
  private final List<Process> started = new ArrayList<>();

  private Replicas(Path folder, Map<String, String> variables, List<String> launcher) {
    this.folder = folder;
    this.variables = variables;
    this.launcher = launcher;
  }

  static Replicas in(Path folder, Map<String, String> variables) {
    return new Replicas(folder, variables, List.of());
  }

  /** Returns replicas that cannot write to any disk, or skips the test if that is impossible. */
  static Replicas withReadOnlyDisks(Path folder, Map<String, String> variables) {
    if (!Command.quietly(List.of("sh", "-c", "unshare --map-root-user --mount true"))) {
      Promised.missing("namespaces", "unshare cannot create a mount namespace");
    }
    return new Replicas(folder, variables, READ_ONLY);
  }

  /** Waits until an assertion holds. */
  static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
  }

  Replica start(Class<?> main, String... arguments) throws IOException {
    Stream<String> program =
        Stream.of("-cp", System.getProperty("java.class.path"), main.getName());
    return start(Stream.concat(program, Stream.of(arguments)).toList());
  }

  /** Starts a JVM with the arguments of the command {@code java}. */
  Replica start(List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(launcher);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(arguments);
    Path log = folder.resolve("replica-" + started.size() + ".log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().putAll(variables);
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    started.add(process);
    return new Replica(process, log);
  }

  @Override
  public void close() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  /** One JVM, which reports to the test on its standard output. */
  record Replica(Process process, Path log) {
    /** Returns the lines of the output so far that begin with a text. */
    List<String> lines(String beginning) {
      try {
        return Files.readString(log).lines().filter(line -> line.startsWith(beginning)).toList();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Waits for a line that begins with a text, and returns it. */
    String await(String beginning) {
      return await(beginning, 0);
    }

    /** Waits for a line that begins with a text and follows a number of such lines. */
    String await(String beginning, int earlier) {
      Polling.until(PATIENCE, () -> lines(beginning).size() > earlier || !process.isAlive());
      assertThat(lines(beginning))
          .as("lines with '%s' in %s", beginning, log)
          .hasSizeGreaterThan(earlier);
      return lines(beginning).get(earlier);
    }

    /** Lets a replica go on that waits for a line on its standard input. */
    void proceed() throws IOException {
      tell("");
    }

    /** Writes a line to the replica's standard input. */
    void tell(String line) throws IOException {
      process.getOutputStream().write((line + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
    }

    void signal(Signal signal) {
      signal.send(process.pid());
    }

    /** Sends a signal that ends the JVM, and waits for that. */
    void end(Signal signal) throws InterruptedException {
      assertThat(process.isAlive()).as("the replica of %s is alive", log).isTrue();
      signal(signal);
      assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
          .as("the replica of %s has ended", log)
          .isTrue();
    }
  }
}
