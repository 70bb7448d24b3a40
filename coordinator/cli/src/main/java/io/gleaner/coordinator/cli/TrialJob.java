package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Finding;
import io.gleaner.failure.GleanerException;
import io.gleaner.report.WorkerLine;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs a whole Job of one item for {@code gleaner doctor}, to find what no other check shows, such
 * as a missing permission. The run and the deletion of its Job are processes of their own, so that
 * they can be killed while they wait for a server.
 */
final class TrialJob {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(5);
  private static final Duration DELETE_LIMIT = Duration.ofSeconds(15);

  private final StateFolder folder;
  private final String job;
  private final Map<String, String> env;

  TrialJob(StateFolder folder, Map<String, String> environment, Optional<Endpoints> servers) {
    this.folder = folder;
    this.job = folder.job().value();
    this.env = new HashMap<>(environment);
    servers.ifPresent(given -> {
      env.keySet().removeAll(Endpoints.VARIABLES);
      env.put(Endpoints.BROKER_VARIABLE, given.broker().toString());
      env.put(Endpoints.LEDGER_VARIABLE, given.ledger().toString());
    });
  }

  /** Runs the Job for at most {@code limit}, deletes it, and returns what went wrong. */
  List<Finding> run(Duration limit) {
    try {
      List<Finding> found = new ArrayList<>(runOneItem(limit));
      if (!deleteInTime()) {
        found.add(
            Finding.caution(
                "the servers did not let the Job be deleted in time, so it may remain",
                "gleaner delete %s --force".formatted(job)));
      }
      return found;
    } catch (IOException e) {
      throw GleanerException.configuration("it cannot be tried out: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("it was interrupted", e);
    }
  }

  private List<Finding> runOneItem(Duration limit) throws IOException, InterruptedException {
    Path said = folder.file("log");
    List<String> arguments =
        List.of(
            "run", ClientEvents.OPTION, "--job", job, "-p", "1", "--progress=json", "--", "true");
    Process run = start(arguments, Redirect.to(said.toFile()));
    boolean ended;
    String log;
    try {
      try (OutputStream items = run.getOutputStream()) {
        items.write(new byte[] {'1', '\n'});
      }
      ended = run.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
      // The log is read first, so that the notice about stopping is not taken for the cause.
      log = Files.readString(said);
    } finally {
      stop(run);
    }
    if (ended && run.exitValue() == 0) {
      return List.of();
    }
    String why =
        log.lines()
            .flatMap(line -> ClientEvents.textOf(line).stream())
            .findFirst()
            .orElse(
                ended
                    ? "it exited with " + run.exitValue()
                    : "it did not end within %s s".formatted(limit.toSeconds()));
    return List.of(
        new Finding(
            WorkerLine.parse(why) instanceof WorkerLine.Message message ? message.text() : why,
            ""));
  }

  private boolean deleteInTime() throws IOException, InterruptedException {
    Process delete = start(List.of("delete", job, "--force"), Redirect.DISCARD);
    try {
      delete.getOutputStream().close();
      return delete.waitFor(DELETE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      kill(delete);
    }
  }

  private Process start(List<String> arguments, Redirect errors) throws IOException {
    List<String> words = WorkerProgram.java(env, "coordinator");
    words.addAll(List.of("-cp", System.getProperty("java.class.path", "")));
    words.add(GleanerMain.class.getName());
    words.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(words).redirectOutput(Redirect.DISCARD).redirectError(errors);
    builder.environment().clear();
    builder.environment().putAll(env);
    return builder.start();
  }

  private static void stop(Process run) throws InterruptedException {
    run.destroy();
    if (!run.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
      kill(run);
    }
  }

  private static void kill(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
      process.onExit().join();
    }
  }
}
