package io.gleaner.coordinator.backend.kubernetes.client.redis;

import io.gleaner.coordinator.backend.bundle.Bundle;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.backend.kubernetes.ProgressDeadline;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.SteadyClock;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the worker program in a run's Redis, on a thread of its own, so that pods can fetch it at
 * any time. If the Redis loses it, it is sent again.
 */
public final class ProgramUploader implements AutoCloseable {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

  /** Shorter problems are not reported, because the server's pod takes a while to start. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(20);

  private final RedisServer server;
  private final Bundle program;
  private final Runnable requireServer;
  private final Notices notices;
  private final StopSignal closed = new StopSignal();
  private final Set<String> reported = new HashSet<>();
  private final InstantSource clock = SteadyClock.start();
  private ProgressDeadline quiet = new ProgressDeadline(QUIET_PERIOD);
  private @Nullable Thread thread;
  private volatile boolean failing;
  private volatile List<WorkerProblem> problems = List.of();
  private volatile @Nullable RuntimeException fatalError;

  /**
   * Creates an uploader without starting it.
   *
   * @param requireServer is called whenever the server does not answer, and may create it
   */
  public ProgramUploader(
      RedisServer server, Bundle program, Runnable requireServer, Notices notices) {
    this.server = server;
    this.program = program;
    this.requireServer = requireServer;
    this.notices = notices;
  }

  public void start() {
    thread = Background.run("gleaner-program", this::run, error -> fatalError = error);
  }

  /** Returns true while the program cannot be stored. Throws an error that will not go away. */
  public boolean isFailing() {
    RuntimeException error = fatalError;
    if (error != null) {
      throw error;
    }
    return failing;
  }

  /** Returns what has kept the server from running for some time. */
  public List<WorkerProblem> problems() {
    return problems;
  }

  private void run() {
    try (ClusterServer.Forward forward = server.forward()) {
      do {
        try {
          keepStored(forward);
        } catch (IOException e) {
          failing = true;
          recover(forward.failure().orElse(e.getMessage() + "."));
        }
      } while (closed.pause(RETRY_INTERVAL));
    }
  }

  private void keepStored(ClusterServer.Forward forward) throws IOException {
    try (ProgramStore store = ProgramStore.connect(forward.port(), server.login().password())) {
      do {
        if (!store.has(program)) {
          if (reported.add("uploading")) {
            notices.remark("uploading the worker program to the cluster.");
          }
          store.put(program);
        }
        failing = false;
        problems = List.of();
        quiet = new ProgressDeadline(QUIET_PERIOD);
      } while (closed.pause(CHECK_INTERVAL));
    }
  }

  private void recover(String reason) {
    try {
      closed.goOnOrThrow(Duration.ZERO);
      requireServer.run();
      if (quiet.exceeded(true, clock.instant())) {
        problems = server.look().problems();
        String sentence = "pods cannot fetch Gleaner's program until %s answers: %s";
        (problems.isEmpty()
                ? List.of(new WorkerProblem("upload", sentence.formatted(server.name(), reason)))
                : problems)
            .stream()
                .filter(problem -> reported.add(problem.key()))
                .forEach(problem -> notices.say(problem.sentence()));
      }
    } catch (GleanerException e) {
      // The watcher of the workers reports a cluster that cannot be reached.
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
    }
  }

  /** Ends the thread. It does not wait for an upload, which ends when the server is stopped. */
  @Override
  public void close() {
    closed.request();
    if (thread != null) {
      thread.interrupt();
    }
  }
}
