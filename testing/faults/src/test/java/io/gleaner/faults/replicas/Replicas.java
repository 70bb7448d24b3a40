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

  Replica start(Class<?> main, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(launcher);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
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
      Polling.until(PATIENCE, () -> !lines(beginning).isEmpty() || !process.isAlive());
      assertThat(lines(beginning)).as("lines with '%s' in %s", beginning, log).isNotEmpty();
      return lines(beginning).get(0);
    }

    /** Lets a replica go on that waits for a line on its standard input. */
    void proceed() throws IOException {
      process.getOutputStream().write("\n".getBytes(UTF_8));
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
