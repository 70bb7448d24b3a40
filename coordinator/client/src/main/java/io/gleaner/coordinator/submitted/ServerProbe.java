package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Checks whether one server works, and remembers the outcome. This class is thread-safe. */
public final class ServerProbe {
  private static final long TIMEOUT_SECONDS = 3;

  private final String server;
  private final Runnable request;
  private final Consumer<String> changed;
  private volatile String lastProblem = "";
  private CompletableFuture<String> underWay = CompletableFuture.completedFuture("");

  /**
   * Creates a probe without running it.
   *
   * @param request throws a {@link GleanerException} if the server cannot be used
   */
  public ServerProbe(String server, Runnable request) {
    this(server, request, _ -> {});
  }

  /**
   * Creates a probe that also reports outages.
   *
   * @param changed receives the problem when an outage begins, and an empty text when it ends
   */
  public ServerProbe(String server, Runnable request, Consumer<String> changed) {
    this.server = server;
    this.request = request;
    this.changed = changed;
  }

  /** Returns a sentence on why the last check has failed, or an empty text if it has not. */
  public String lastProblem() {
    return lastProblem;
  }

  /** Checks the server on this thread, and returns the new {@link #lastProblem}. */
  public String check() {
    try {
      request.run();
      return note("");
    } catch (GleanerException e) {
      return note(e);
    }
  }

  /** Works like {@link #check}, but throws a configuration error, such as a wrong password. */
  public void checkAtStart() {
    try {
      request.run();
    } catch (GleanerException e) {
      if (e.kind() == ErrorKind.CONFIGURATION) {
        throw e;
      }
      note(e);
    }
  }

  /**
   * Begins a {@link #check} on another thread, whose result comes within a fixed time. Callers
   * share a check that is under way, so a server that hangs costs one thread however often it is
   * asked about.
   */
  public synchronized CompletableFuture<String> problem() {
    if (underWay.isDone()) {
      underWay =
          CompletableFuture.supplyAsync(
              this::check, task -> DaemonThreads.start("gleaner-probe", task));
    }
    return underWay
        .copy()
        .completeOnTimeout(
            "%s has not answered within %s s.".formatted(server, TIMEOUT_SECONDS),
            TIMEOUT_SECONDS,
            TimeUnit.SECONDS);
  }

  private String note(GleanerException failure) {
    return note(RetryLoop.sentence(RetryLoop.reasonFor(failure)));
  }

  private synchronized String note(String problem) {
    boolean hasChanged = problem.isEmpty() != lastProblem.isEmpty();
    lastProblem = problem;
    if (hasChanged) {
      changed.accept(problem);
    }
    return problem;
  }
}
