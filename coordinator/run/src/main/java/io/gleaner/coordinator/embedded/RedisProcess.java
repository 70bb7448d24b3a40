package io.gleaner.coordinator.embedded;

import io.gleaner.config.PackagedFile;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.launch.process.WorkerProgram;
import io.gleaner.failure.GleanerException;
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
 * A redis-server under its guard: a small shell script in a session of its own, which Ctrl-C at the
 * terminal does not reach, and which ends the server when this process is gone, even by kill -9.
 *
 * @param pid the server's
 */
record RedisProcess(Process guard, long pid) {
  private static final String GUARD = PackagedFile.text(RedisProcess.class, "redis-guard.sh");

  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(10);

  /** Between TERM and KILL. */
  private static final long STOP_SECONDS = 15;

  /**
   * Starts a server with the configuration that was written to the folder.
   *
   * @param env for the PATH, on which setsid is looked for
   * @throws GleanerException transient, if no process can be started
   */
  static RedisProcess start(StateFolder folder, Path program, Map<String, String> env) {
    List<String> command = new ArrayList<>(WorkerProgram.ownSession(env));
    command.addAll(
        List.of(
            "/bin/sh",
            "-c",
            GUARD,
            "gleaner-redis",
            program.toString(),
            folder.file(RedisConfiguration.FILE).toString(),
            folder.file(RedisConfiguration.PID).toString(),
            folder.file(RedisConfiguration.LOG).toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.path().toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // The coordinator's environment may hold secrets that are none of Redis' business.
    builder.environment().keySet().retainAll(List.of("PATH", "LANG", "LC_ALL", "TMPDIR"));
    try {
      Process guard = builder.start();
      // Not closed: that would not matter to the guard, which writes this one line.
      String pid = guard.inputReader(StandardCharsets.UTF_8).readLine();
      if (pid == null) {
        guard.destroyForcibly();
        throw new IOException("the guard ended at once");
      }
      return new RedisProcess(guard, Long.parseLong(pid));
    } catch (IOException e) {
      throw GleanerException.unreachable(
          "The embedded Redis could not be started: " + e.getMessage(), e);
    }
  }

  /**
   * Stops a server that an earlier coordinator of the same folder left running, since its guard was
   * killed too or is still about to stop it, and waits until it is gone: two servers on the same
   * data would destroy it. The folder's lock must be held.
   *
   * @throws GleanerException configuration, if it cannot be stopped
   */
  static void stopLeftOver(StateFolder folder) {
    if (!goneBy(ProcessHandle::destroy, folder)
        && !goneBy(ProcessHandle::destroyForcibly, folder)) {
      throw GleanerException.configuration(
          "A Redis of an earlier run of Job %s cannot be stopped: kill process %s."
              .formatted(folder.job(), leftOver(folder).map(ProcessHandle::pid).orElse(-1L)));
    }
    folder.delete(RedisConfiguration.PID);
  }

  /** The recorded process, if it still is our server: a pid may have passed to another program. */
  private static Optional<ProcessHandle> leftOver(StateFolder folder) {
    String configuration = folder.file(RedisConfiguration.FILE).toString();
    return StateLock.process(folder, RedisConfiguration.PID)
        .filter(process -> process.info().commandLine().orElse("").endsWith(configuration));
  }

  /**
   * Signals it and waits for its end. Not for that of its entry: where process 1 takes no care of
   * orphans, as in many containers, that stays for ever, though with an empty command line.
   */
  private static boolean goneBy(Consumer<ProcessHandle> signal, StateFolder folder) {
    leftOver(folder).ifPresent(signal);
    StopSignal patience = new StopSignal(PATIENCE);
    while (leftOver(folder).isPresent()) {
      if (!patience.pause(POLL)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Stops the server, which loses nothing: every write is on disk already.
   *
   * @return whether it has ended when it was asked to, and not been killed
   */
  boolean stop() {
    boolean ended = endsBy(ProcessHandle::destroy);
    if (!ended) {
      endsBy(ProcessHandle::destroyForcibly);
    }
    return ended;
  }

  private boolean endsBy(Consumer<ProcessHandle> signal) {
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
