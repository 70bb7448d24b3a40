package io.gleaner.faults.history;

import io.gleaner.simulation.history.Driver;
import io.gleaner.simulation.history.Project;
import io.gleaner.simulation.history.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Runs a history with the assembled program, and stops it with SIGINT or SIGKILL. Only the first
 * project uses the given backend: fresh runs have local workers and embedded servers.
 */
final class ProgramDriver implements Driver, AutoCloseable {
  private static final Path PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  /**
   * Logs each start of an item. The chosen start sends the signal, and gives it time to arrive.
   *
   * <p>Gleaner refuses to repeat a Job if a file that its script names has changed. The files
   * {@code stop} and {@code pid} change in every run, so the script computes their names.
   */
  private static final String HOOKS =
      """
      started() {
        echo "$1" >>starts
        read -r at signal <"$(printf sto)p"
        if [ "$(wc -l <starts)" -eq "$at" ]; then kill "-$signal" "$(cat "$(printf pi)d")"; sleep 0.2; fi
      }
      """;

  private final String job = "history-" + UUID.randomUUID();
  private final List<String> options;
  private final Map<String, String> variables;
  private @Nullable Project first;

  ProgramDriver(List<String> options, Map<String, String> variables) {
    this.options = options;
    this.variables = variables;
  }

  @Override
  public boolean workersSurvive() {
    return options.contains("--ssh");
  }

  @Override
  public boolean passesVariables() {
    return !options.contains("--ssh");
  }

  @Override
  public Outcome run(Project project, Invocation invocation) throws IOException {
    first = Objects.requireNonNullElse(first, project);
    String signal = invocation.stop().filter(Stop::kill).isPresent() ? "KILL" : "INT";
    int point = invocation.stop().map(it -> it.point() % 5).orElse(-1);
    project.write("hooks.sh", HOOKS);
    project.write("stop", (point - 1) + " " + signal + "\n");
    project.write("starts", "");
    Process run = start(project, arguments(project, invocation));
    if (point == 0 || point == 1) {
      // These files appear when planning begins, and when the handover to the next Job does.
      String file = point == 0 ? "list-draft-" : "next-";
      Awaitility.await()
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(2))
          .atMost(TIMEOUT)
          .until(() -> !run.isAlive() || hasStateFile(project, file));
      if (run.isAlive()) {
        exitCode(new ProcessBuilder("kill", "-" + signal, "" + run.pid()).start());
      }
    }
    int exitCode = exitCode(run);
    boolean stopped = invocation.stop().isPresent() && exitCode > 128;
    if (stopped) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .during(Duration.ofSeconds(1))
          .until(() -> !isScriptRunning(project));
    }
    List<Attempt> attempts =
        project
            .read("starts")
            .orElseThrow()
            .lines()
            .map(line -> new Attempt(Sample.parse(line), line.endsWith("succeeds"), !stopped))
            .toList();
    return new Outcome(
        stopped ? Outcome.STOPPED : exitCode,
        attempts,
        project.read("stdout").orElseThrow(),
        project.read("stderr").orElseThrow());
  }

  private List<String> arguments(Project project, Invocation invocation) {
    // With one slot, the order of the starts also says which item wrote a shared output last.
    List<String> words =
        new ArrayList<>(
            List.of("run", "--job", job, "-p1", "--csv", Project.LIST, "--on-exit", "9=FailIndex"));
    words.addAll(invocation.options());
    words.addAll(project.equals(first) ? options : List.of());
    project.outputTemplate().ifPresent(it -> words.add("--output=" + it));
    project.inputTemplates().forEach(it -> words.add("--when-newer=" + it));
    words.addAll(
        switch (project.shape().destination()) {
          case ORDERED -> List.of("-k");
          case TABLE -> List.of("--results", Project.TABLE);
          case UNORDERED -> List.<String>of();
        });
    words.add("--");
    words.addAll(project.command());
    words.replaceAll(word ->
        word.replace(project.path("") + "/out", "out").replace(project.path("") + "/in", "in"));
    return words;
  }

  private Process start(Project project, List<String> arguments) throws IOException {
    // A script's background process ignores SIGINT, and its children would inherit that.
    List<String> words =
        new ArrayList<>(
            List.of(
                "env",
                "--default-signal=INT",
                "sh",
                "-c",
                "echo $$ >pid; exec \"$0\" \"$@\" </dev/null >stdout 2>stderr",
                PROGRAM.toString()));
    words.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(words).directory(project.path("").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("GLEANER_"));
    builder.environment().putAll(project.equals(first) ? variables : Map.of());
    builder.environment().putAll(project.variables(builder.environment().getOrDefault("PATH", "")));
    return builder.start();
  }

  private boolean hasStateFile(Project project, String prefix) {
    String[] names = project.path("state/gleaner/jobs/" + job).toFile().list();
    return names != null && Stream.of(names).anyMatch(name -> name.startsWith(prefix));
  }

  private static boolean isScriptRunning(Project project) {
    String script = project.path(Project.SCRIPT).toString();
    return ProcessHandle.allProcesses()
        .flatMap(it -> it.info().arguments().stream())
        .anyMatch(words -> words.length > 0 && words[0].equals(script));
  }

  private static int exitCode(Process process) {
    try {
      return process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join().exitValue();
    } finally {
      process.destroy();
    }
  }

  /** Deletes the Job from shared servers, and stops the workers that a failed history has left. */
  @Override
  public void close() throws IOException {
    if (first != null && !variables.isEmpty()) {
      exitCode(start(first, List.of("delete", job)));
    }
  }
}
