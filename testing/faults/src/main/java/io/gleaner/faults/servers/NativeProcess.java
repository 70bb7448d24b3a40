package io.gleaner.faults.servers;

import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.process.Signal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server that runs as a local process in its own folder. */
abstract class NativeProcess implements Server {
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final Duration CLEAN_STOP = Duration.ofSeconds(30);

  final Path folder;
  final int port;
  private @Nullable Process process;

  NativeProcess(Path folder) {
    this.folder = folder;
    this.port = Ports.reserve();
  }

  /** Returns the command that runs the server in the foreground. */
  abstract List<String> command();

  /** Returns the variables to add to the server's environment. */
  abstract Map<String, String> variables();

  /** Returns true if the server answers. */
  abstract boolean answers();

  /** Returns the pid of the server itself, which may be a descendant of the started process. */
  abstract long serverPid(Process started);

  @Override
  public int port() {
    return port;
  }

  @Override
  public void start() {
    try {
      Path console = Files.createDirectories(folder).resolve("console");
      ProcessBuilder builder =
          new ProcessBuilder(command())
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(console.toFile()));
      builder.environment().putAll(variables());
      Process started = builder.start();
      process = started;
      started.getOutputStream().close();
      if (!Polling.until(PATIENCE, () -> answers() || !started.isAlive()) || !started.isAlive()) {
        String problem = started.isAlive() ? "does not answer" : "exited at its start";
        throw new IllegalStateException(
            "%s %s. Its output:%n%s".formatted(version(), problem, Files.readString(console)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + version(), e);
    }
  }

  @Override
  public void stop() {
    Process running = running();
    Signal.TERM.send(serverPid(running));
    if (!Polling.until(CLEAN_STOP, () -> !running.isAlive())) {
      kill();
    }
  }

  @Override
  public void kill() {
    Process running = running();
    long pid = serverPid(running);
    Signal.KILL.send(pid);
    Polling.require(PATIENCE, version() + " is gone", () -> !ProcFs.alive(pid));
    running.destroyForcibly();
    Polling.require(PATIENCE, version() + " has ended", () -> !running.isAlive());
  }

  @Override
  public void pause() {
    Signal.STOP.send(serverPid(running()));
  }

  @Override
  public void resume() {
    Signal.CONT.send(serverPid(running()));
  }

  @Override
  public void close() {
    Process last = process;
    if (last != null && last.isAlive()) {
      kill();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(file -> file.delete());
      // The parent folder holds both servers, so deleting it succeeds only for the second.
      Path both = folder.getParent();
      if (both != null) {
        both.toFile().delete();
      }
    } catch (IOException gone) {
      // Files that cannot be deleted stay in the temporary directory.
      return;
    }
  }

  private Process running() {
    Process last = process;
    if (last == null) {
      throw new IllegalStateException(version() + " was not started");
    }
    return last;
  }
}
