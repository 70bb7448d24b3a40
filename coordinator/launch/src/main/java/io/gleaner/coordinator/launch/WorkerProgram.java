package io.gleaner.coordinator.launch;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.Executables;
import io.gleaner.process.OwnSession;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts workers as separate processes. {@code command} is the part of the command line before the
 * worker's own arguments.
 */
public record WorkerProgram(List<String> command) implements StartedWorker.Starter {
  /** The class that starts a worker. */
  public static final String MAIN_CLASS = "io.gleaner.worker.cli.WorkerMain";

  /** Returns the worker's jar in an installation. Its manifest names the rest of the class path. */
  public static Path jarIn(Path home) {
    String[] jars =
        home.resolve("lib")
            .toFile()
            .list((lib, name) -> name.matches("gleaner-worker-[0-9].*\\.jar"));
    if (jars == null || jars.length == 0) {
      throw GleanerException.configuration(
          "'%s' is not a whole distribution: lib/gleaner-worker-*.jar is missing. Install it again."
              .formatted(home));
    }
    return home.resolve("lib").resolve(jars[0]);
  }

  /**
   * Returns the worker program of the current installation, run with the current Java. It bypasses
   * bin/gleaner, which would only repeat its checks. Throws a configuration error if the
   * installation is unknown or incomplete.
   */
  public static WorkerProgram ofDistribution(Map<String, String> env) {
    List<String> command = java(env, "worker");
    command.addAll(List.of("-cp", jar(env).toString(), MAIN_CLASS));
    return new WorkerProgram(command);
  }

  /**
   * Returns the worker's jar in the current installation, and throws as {@link #ofDistribution}
   * does.
   */
  public static Path jar(Map<String, String> env) {
    String home = env.getOrDefault(Executables.HOME_VARIABLE, "");
    GleanerException.refuseIf(
        home.isEmpty(),
        "Gleaner cannot find its worker program, because %s is not set. Start Gleaner with bin/gleaner."
            .formatted(Executables.HOME_VARIABLE));
    return jarIn(Path.of(home));
  }

  /**
   * Returns the installation's JVM flags and the user's options, for a worker on another machine.
   */
  public static List<String> portableOptions(Map<String, String> env) {
    return words(
        env.getOrDefault("GLEANER_JAVA_FLAGS", "")
            + " "
            + env.getOrDefault("GLEANER_JAVA_OPTS", ""));
  }

  /**
   * Returns the start of a command line for the current Java, with the installation's JVM flags,
   * the class data archive of {@code program} ("worker" or "coordinator"), and the user's options.
   * The caller must add a class path.
   */
  public static List<String> java(Map<String, String> env, String program) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // These are the flags that bin/gleaner uses. The user's options come later, so they take
    // precedence.
    command.addAll(words(env.getOrDefault("GLEANER_JAVA_FLAGS", "")));
    Path archive =
        Path.of(env.getOrDefault(Executables.HOME_VARIABLE, ""), "lib", program + ".jsa");
    if (Files.isRegularFile(archive)) {
      command.add("-XX:SharedArchiveFile=" + archive);
    }
    command.addAll(words(env.getOrDefault("GLEANER_JAVA_OPTS", "")));
    return command;
  }

  /**
   * Starts a worker in its own session. Its standard input is a pipe that is never written to. When
   * this process ends for any reason, the pipe closes and the worker stops.
   */
  @Override
  public StartedWorker start(String id, WorkerOrder order, Path log) throws IOException {
    List<String> words = new ArrayList<>(OwnSession.prefix(System.getenv()));
    words.addAll(order.command(command, id, true));
    ProcessBuilder builder =
        new ProcessBuilder(words).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeAll(Endpoints.VARIABLES);
    builder.environment().putAll(order.endpoints().localVariables());
    builder.environment().putAll(order.assignments());
    return new OfProcess(builder.start());
  }

  private record OfProcess(Process process) implements StartedWorker {
    @Override
    public InputStream output() {
      return process.getErrorStream();
    }

    @Override
    public int waitFor() throws InterruptedException {
      return process.waitFor();
    }

    @Override
    public void stop() {
      // Process.destroy() would also close the streams, and the worker's last lines would be lost.
      process.toHandle().destroy();
    }

    @Override
    public void kill() {
      process.toHandle().destroyForcibly();
    }
  }

  private static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
  }
}
