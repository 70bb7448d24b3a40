package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks one server within a fixed time. Callers share a check that is under way, so a server that
 * hangs costs one thread however often it is asked about. This class is thread-safe.
 */
public final class ServerProbe {
  private static final long TIMEOUT_SECONDS = 3;

  private final String server;
  private final Runnable check;
  private CompletableFuture<String> latest = CompletableFuture.completedFuture("");

  /**
   * Creates a probe without running it.
   *
   * @param check throws a {@link GleanerException} if the server cannot be used
   */
  public ServerProbe(String server, Runnable check) {
    this.server = server;
    this.check = check;
  }

  /** Begins a check, whose result is a sentence, or an empty text if the server works. */
  public synchronized CompletableFuture<String> problem() {
    if (latest.isDone()) {
      latest =
          CompletableFuture.supplyAsync(
              this::run, task -> DaemonThreads.start("gleaner-probe", task));
    }
    return latest
        .copy()
        .completeOnTimeout(
            "%s has not answered within %s s.".formatted(server, TIMEOUT_SECONDS),
            TIMEOUT_SECONDS,
            TimeUnit.SECONDS);
  }

  private String run() {
    try {
      check.run();
      return "";
    } catch (GleanerException e) {
      return RetryLoop.sentence(e);
    }
  }
}
