package io.gleaner.agent;

import io.gleaner.agent.WorkerProtocol.Launch;
import io.gleaner.agent.WorkerProtocol.Report;
import io.gleaner.config.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.DaemonThreads;
import io.gleaner.process.LeftoverProcesses;
import io.gleaner.process.RawArguments;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One worker that the agent runs for the coordinator. It does not outlive its channel. */
final class SupervisedWorker {
  /** How long a worker may take to stop once its channel has ended, before it is killed. */
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** How long to wait for the rest of a worker's output after it has exited. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private final Channel channel;
  private final Path folder;

  /** Creates a worker that keeps its files in a private folder of the agent. */
  SupervisedWorker(Channel channel, Path folder) {
    this.channel = channel;
    this.folder = folder;
  }

  /** Starts the worker that the channel asks for, and returns when it and its commands are gone. */
  void run() {
    try (channel) {
      Launch launch = Launch.read(new DataInputStream(channel));
      int exitCode = supervise(launch);
      report(WorkerProtocol.EXIT, Bytes.utf8(Integer.toString(exitCode)));
    } catch (IOException | GleanerException | InterruptedException e) {
      // Without a report of the exit, the coordinator lets the worker's leases expire.
    }
  }

  private int supervise(Launch launch) throws InterruptedException {
    ClassArchive classes = new ClassArchive(folder, launch.id());
    Process process;
    try {
      process = start(launch, classes);
    } catch (IOException e) {
      report(WorkerProtocol.ERROR, Bytes.utf8("gleaner worker: cannot start: " + e + "\n"));
      return ExitCode.ERROR.code();
    }
    Thread output =
        DaemonThreads.start(
            "stdout", () -> forward(process.getInputStream(), WorkerProtocol.OUTPUT));
    Thread error =
        DaemonThreads.start(
            "stderr", () -> forward(process.getErrorStream(), WorkerProtocol.ERROR));
    DaemonThreads.start("requests", () -> obey(process));
    int exitCode = process.waitFor();
    LeftoverProcesses.kill(launch.id());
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
    words.addAll(List.of("-cp", System.getProperty("java.class.path")));
    words.addAll(launch.arguments());
    if (!launch.command().isEmpty()) {
      Path file = folder.resolve(launch.id() + ".command");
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

  /** Passes signals on until the channel ends, and then ends the worker. */
  private void obey(Process process) {
    // The signals go through the handle, because the methods of Process also close its output.
    ProcessHandle handle = process.toHandle();
    // A launched worker stops at once when its standard input is closed.
    try (var unused = process.getOutputStream()) {
      for (int request = channel.read(); request >= 0; request = channel.read()) {
        if (request == WorkerProtocol.KILL) {
          handle.destroyForcibly();
        } else {
          handle.destroy();
        }
      }
    } catch (IOException e) {
      // The coordinator is gone or cut off.
    }
    process
        .onExit()
        .completeOnTimeout(process, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    handle.destroyForcibly();
  }

  private void forward(InputStream stream, byte type) {
    byte[] buffer = new byte[8 * 1024];
    try {
      for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
        report(type, Bytes.wrap(Arrays.copyOf(buffer, count)));
      }
    } catch (IOException e) {
      // The pipe was closed after the worker had exited.
    }
  }

  private void report(byte type, Bytes content) {
    try {
      channel.write(new Report(type, content).encode());
    } catch (IOException e) {
      // Nobody listens any more. The worker's pipes must still be emptied, so that it can stop.
    }
  }
}
