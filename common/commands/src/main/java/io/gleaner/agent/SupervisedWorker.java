package io.gleaner.agent;

import io.gleaner.agent.WorkerProtocol.Launch;
import io.gleaner.config.ScratchLayout;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.platform.RawArguments;
import io.gleaner.prepare.Preparation;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.LeftoverProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One worker that the agent runs for the coordinator. It outlives the channels that watch it. */
final class SupervisedWorker {
  /** How long a worker may take to stop after {@link #end}, before it is killed. */
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** How long to wait for the rest of a worker's output after it has exited. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private final String id;
  private final Path folder;
  private final ReportSender reports = new ReportSender();
  private final CompletableFuture<Process> started = new CompletableFuture<>();
  private volatile boolean running = true;
  private volatile boolean unreportedFailure;

  /** Creates a worker that keeps its files in a private folder of the agent. */
  SupervisedWorker(String id, Path folder) {
    this.id = id;
    this.folder = folder;
  }

  /** Starts the worker, and returns when it and its commands are gone. */
  void run(Launch launch) {
    try {
      int exitCode = supervise(launch);
      unreportedFailure = !WorkerProtocol.isOrderly(exitCode);
      exited(Integer.toString(exitCode));
    } catch (GleanerException | InterruptedException e) {
      exited("");
    }
  }

  /** Reports a worker as stopped whose launch was lost with an earlier connection. */
  void neverStarted() {
    exited(Integer.toString(ExitCode.STOPPED.code()));
  }

  private void exited(String exitCode) {
    reports.send(WorkerProtocol.EXIT, Bytes.utf8(exitCode));
    running = false;
  }

  boolean isRunning() {
    return running;
  }

  /** Returns true if the worker has failed, and no coordinator has confirmed the report. */
  boolean hasUnreportedFailure() {
    return unreportedFailure;
  }

  /** Sends the worker's reports to a channel and passes its signals on, until the channel ends. */
  void serve(Channel channel, long firstReport) throws IOException {
    reports.continueOn(channel, firstReport);
    for (int request = channel.read(); request >= 0; request = channel.read()) {
      // The signals go through the handle, because the methods of Process also close its output.
      var _ =
          started
              .thenApply(Process::toHandle)
              .thenAccept(
                  request == WorkerProtocol.KILL
                      ? ProcessHandle::destroyForcibly
                      : ProcessHandle::destroy);
    }
    unreportedFailure = false;
    reports.trimTo(0);
  }

  /** Makes the worker stop without finishing its items, and kills it if that takes too long. */
  void end() {
    var _ = started.thenAccept(SupervisedWorker::closeInput);
  }

  private static void closeInput(Process process) {
    CompletableFuture.delayedExecutor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .execute(process.toHandle()::destroyForcibly);
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      // The worker has exited.
    }
  }

  private int supervise(Launch launch) throws InterruptedException {
    ClassArchive classes = new ClassArchive(folder, id);
    Process process;
    try {
      process = start(launch, classes);
    } catch (IOException e) {
      reports.send(WorkerProtocol.ERROR, Bytes.utf8("gleaner worker: cannot start: " + e + "\n"));
      return ExitCode.ERROR.code();
    }
    Thread output =
        DaemonThreads.start(
            "stdout", () -> forward(process.getInputStream(), WorkerProtocol.OUTPUT));
    Thread error =
        DaemonThreads.start(
            "stderr", () -> forward(process.getErrorStream(), WorkerProtocol.ERROR));
    started.complete(process);
    int exitCode = process.waitFor();
    LeftoverProcesses.kill(id);
    classes.workerExited(exitCode);
    output.join(DRAIN_TIMEOUT.toMillis());
    error.join(DRAIN_TIMEOUT.toMillis());
    return exitCode;
  }

  private Process start(Launch launch, ClassArchive classes) throws IOException {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // JNA unpacks a library. Its usual place is the home folder, which may be noexec or full.
    words.add("-Djna.tmpdir=" + folder);
    words.add(classes.javaOption());
    words.add(
        "-D" + Preparation.CACHE_PROPERTY + "=" + folder.resolveSibling(Preparation.CACHE_NAME));
    // By this argument, earlier-agent.sh finds the workers of an agent that was killed.
    words.add("-Dgleaner.session=" + System.getProperty("gleaner.session"));
    if (!launch.subfolder().isEmpty()) {
      words.add(
          "-D" + ScratchLayout.LEFT_FILES_PROPERTY + "=" + folder.resolveSibling("left-files"));
    }
    words.addAll(List.of("-cp", System.getProperty("java.class.path")));
    words.addAll(launch.arguments());
    if (!launch.command().isEmpty()) {
      Path file = folder.resolve(id + ".command");
      Files.write(file, RawArguments.join(launch.command()));
      words.addAll(List.of("--command-file", file.toString()));
    }
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().keySet().removeIf(Endpoints.VARIABLES::contains);
    if (!launch.subfolder().isEmpty()) {
      Path working = Files.createDirectories(Path.of(launch.subfolder()).toAbsolutePath());
      builder.directory(working.toFile()).environment().put("PWD", working.toString());
    }
    for (String variable : launch.variables()) {
      String[] parts = variable.split("=", 2);
      CallerEnvironment.setForCommands(builder.environment(), parts[0], parts[1]);
    }
    return builder.start();
  }

  private void forward(InputStream stream, byte type) {
    byte[] buffer = new byte[8 * 1024];
    try {
      for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
        reports.send(type, Bytes.wrap(Arrays.copyOf(buffer, count)));
      }
    } catch (IOException e) {
      // The pipe was closed after the worker had exited.
    }
  }
}
