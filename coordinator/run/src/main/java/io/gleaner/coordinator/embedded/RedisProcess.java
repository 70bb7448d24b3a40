package io.gleaner.coordinator.embedded;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.owner.RedisData;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.process.OwnSession;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A redis-server process and its guard. The guard is a small shell script that stops the server
 * when this process ends, even after kill -9, or loses the state folder. It runs in its own
 * session, so Ctrl-C in the terminal does not reach it.
 *
 * @param pid the process id of the server, not of the guard
 */
record RedisProcess(Process guard, long pid) {
  private static final String GUARD = PackagedFile.text(RedisProcess.class, "redis-guard.sh");

  private static final Duration LEFTOVER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** How many seconds the server gets to exit after SIGTERM, before it is sent SIGKILL. */
  private static final long STOP_SECONDS = 15;

  /**
   * Starts a server with the configuration file in the folder.
   *
   * @param env the environment, whose PATH is searched for setsid
   * @throws GleanerException a transient error if the process cannot be started
   */
  static RedisProcess start(StateLock lock, Path program, Map<String, String> env) {
    StateFolder folder = lock.folder();
    Path data = lock.fenced(RedisData.NAME);
    List<String> command = new ArrayList<>(OwnSession.prefix(env));
    command.addAll(
        List.of(
            "/bin/sh",
            "-c",
            GUARD,
            "gleaner-redis",
            program.toString(),
            folder.file(RedisConfiguration.FILE).toString(),
            folder.file(RedisConfiguration.PID).toString(),
            folder.file(RedisConfiguration.LOG).toString(),
            data.toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(data.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // The coordinator's environment may hold secrets that Redis does not need.
    builder.environment().keySet().retainAll(List.of("PATH", "LANG", "LC_ALL", "TMPDIR"));
    try {
      Process guard = builder.start();
      // The guard prints only this one line, so the stream can stay open.
      String pid = guard.inputReader(StandardCharsets.UTF_8).readLine();
      if (pid == null) {
        guard.destroyForcibly();
        throw new IOException("its wrapper script exited immediately");
      }
      return new RedisProcess(guard, Long.parseLong(pid));
    } catch (IOException e) {
      folder.requireNotReplaced();
      throw GleanerException.unreachable(
          "The embedded Redis could not be started: " + e.getMessage(), e);
    }
  }

  /**
   * Stops a server that an earlier coordinator left running in this folder, and waits until it has
   * exited, because two servers would corrupt the data. A server is left over if its guard was
   * killed too, or has not stopped it yet. The caller must hold the folder's lock.
   *
   * @throws GleanerException a configuration error if the server cannot be stopped
   */
  static void stopLeftOver(StateFolder folder) {
    if (!signalLeftOverAndWait(ProcessHandle::destroy, folder)
        && !signalLeftOverAndWait(ProcessHandle::destroyForcibly, folder)) {
      throw GleanerException.configuration(
          "A Redis of an earlier run of Job %s cannot be stopped: kill process %s."
              .formatted(folder.job(), leftOver(folder).map(ProcessHandle::pid).orElse(-1L)));
    }
    folder.delete(RedisConfiguration.PID);
  }

  /**
   * Returns the process in the pid file if it is still this folder's server. Another program may
   * have reused the pid.
   */
  private static Optional<ProcessHandle> leftOver(StateFolder folder) {
    String configuration = folder.file(RedisConfiguration.FILE).toString();
    return EmbeddedRun.process(folder, RedisConfiguration.PID)
        .filter(process -> process.info().commandLine().orElse("").endsWith(configuration));
  }

  /**
   * Signals the leftover server, and returns whether it exited in time. A zombie, which has an
   * empty command line, counts as exited: in many containers process 1 never reaps orphans.
   */
  private static boolean signalLeftOverAndWait(Consumer<ProcessHandle> signal, StateFolder folder) {
    leftOver(folder).ifPresent(signal);
    StopSignal timeout = new StopSignal(LEFTOVER_TIMEOUT);
    while (leftOver(folder).isPresent()) {
      if (!timeout.pause(POLL_INTERVAL)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Stops the server. No data is lost, because every write is already on disk.
   *
   * @return true if it exited after SIGTERM, false if it had to be killed
   */
  boolean stop() {
    boolean ended = signalAndWait(ProcessHandle::destroy);
    if (!ended) {
      signalAndWait(ProcessHandle::destroyForcibly);
    }
    return ended;
  }

  private boolean signalAndWait(Consumer<ProcessHandle> signal) {
    // Once the guard has ended, the pid may be another program's.
    ProcessHandle.of(pid).filter(server -> guard.isAlive()).ifPresent(signal);
    try {
      return guard.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
