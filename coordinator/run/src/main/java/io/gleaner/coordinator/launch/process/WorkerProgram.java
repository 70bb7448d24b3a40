package io.gleaner.coordinator.launch.process;

import io.gleaner.config.Endpoints;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.Executables;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The worker program: what a command line begins with, before the worker's own arguments. */
public record WorkerProgram(List<String> command) implements StartedWorker.Starter {
  /** The folder of the distribution, set by bin/gleaner. */
  public static final String HOME_VARIABLE = "GLEANER_HOME";

  private static final String MAIN = "io.gleaner.worker.cli.WorkerMain";
  private static final String PERL =
      "use POSIX (); POSIX::setsid(); exec { $ARGV[0] } @ARGV or exit 127";

  /** Not a session, but the program and what it starts ignore the terminal's signals. */
  private static final String SHELL = "trap '' INT QUIT; exec \"$@\"";

  /**
   * The worker of the distribution that this program was started from, on the same Java, not by
   * bin/gleaner, which would only find out the same things a second time. A configuration error if
   * the environment names none, or it is not whole.
   */
  public static WorkerProgram ofDistribution(Map<String, String> env) {
    String home = env.getOrDefault(HOME_VARIABLE, "");
    GleanerException.refuseIf(
        home.isEmpty(),
        "Gleaner cannot find its worker program, because %s is not set: start it by bin/gleaner."
            .formatted(HOME_VARIABLE));
    List<String> command = java(env, "worker");
    command.addAll(List.of("-cp", jar(Path.of(home)).toString(), MAIN));
    return new WorkerProgram(command);
  }

  /**
   * This Java with the flags and the archive of classes that a program of the distribution (worker
   * or coordinator) is started with, and the user's options; a class path must follow.
   */
  public static List<String> java(Map<String, String> env, String program) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // What bin/gleaner uses itself, and below what the user adds to it.
    command.addAll(words(env.getOrDefault("GLEANER_JAVA_FLAGS", "")));
    Path archive = Path.of(env.getOrDefault(HOME_VARIABLE, ""), "lib", program + ".jsa");
    if (Files.isRegularFile(archive)) {
      command.add("-XX:SharedArchiveFile=" + archive);
    }
    command.addAll(words(env.getOrDefault("GLEANER_JAVA_OPTS", "")));
    return command;
  }

  /**
   * What the command line begins with of a program that has a session of its own, so that the
   * terminal's Ctrl-C reaches only the coordinator: setsid, else perl, else a shell that ignores
   * Ctrl-C. Each replaces itself by the program: pid and exit code are the program's own.
   */
  public static List<String> ownSession(Map<String, String> env) {
    // A child of the Java machine leads no process group, so that setsid does not fork.
    return Executables.onPath("setsid", env)
        .map(setsid -> List.of(setsid.toString()))
        .or(
            () ->
                Executables.onPath("perl", env)
                    .map(perl -> List.of(perl.toString(), "-e", PERL, "--")))
        .orElse(List.of("/bin/sh", "-c", SHELL, "gleaner-worker"));
  }

  /**
   * Starts it with a session of its own, and a pipe as its standard input that nothing is ever
   * written to: when this process ends, however it does, the pipe does too, and the worker stops.
   */
  @Override
  public StartedWorker start(String id, WorkerOrder order, Path log) throws IOException {
    List<String> words = new ArrayList<>(ownSession(System.getenv()));
    words.addAll(order.command(command, id, true));
    ProcessBuilder builder =
        new ProcessBuilder(words).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    // A file that the coordinator was given may hold something else by now.
    builder.environment().remove(Endpoints.BROKER_FILE_VARIABLE);
    builder.environment().remove(Endpoints.LEDGER_FILE_VARIABLE);
    builder.environment().putAll(order.environment());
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
      // Not Process.destroy(), which closes the streams too, and with them the last lines.
      process.toHandle().destroy();
    }

    @Override
    public void kill() {
      process.toHandle().destroyForcibly();
    }
  }

  private static Path jar(Path home) {
    // The jar's manifest names the rest of the class path.
    File[] jars =
        home.resolve("lib")
            .toFile()
            .listFiles((lib, name) -> name.matches("gleaner-worker-[0-9].*\\.jar"));
    if (jars != null && jars.length > 0) {
      return jars[0].toPath();
    }
    throw GleanerException.configuration(
        "'%s' is not a whole distribution: lib/gleaner-worker-*.jar is missing. Install it again."
            .formatted(home));
  }

  private static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
  }
}
