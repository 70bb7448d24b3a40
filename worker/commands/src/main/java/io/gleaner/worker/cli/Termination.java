package io.gleaner.worker.cli;

import io.gleaner.failure.ExitCode;
import io.gleaner.process.Signals;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets SIGTERM, SIGINT and SIGHUP stop a worker before the JVM begins to shut down. Otherwise a
 * handler's shutdown hooks would close what its running items need. This class is thread-safe.
 */
final class Termination {
  private static final Map<String, Integer> SIGNALS = Map.of("HUP", 1, "INT", 2, "TERM", 15);
  private static final int SIGNALLED = 128;

  private final boolean ownsProcess;
  private @Nullable Runnable stop;
  private boolean requested;

  /** Creates an object that leaves the signals alone unless the process is the worker's own. */
  Termination(boolean ownsProcess) {
    this.ownsProcess = ownsProcess;
  }

  /**
   * Handles the signals from now on.
   *
   * @param stays whether a signal without a running worker is a graceful stop too
   */
  void listen(boolean stays) {
    if (ownsProcess) {
      SIGNALS.forEach((name, number) ->
          Signals.handle(
              name, () -> received(stays ? ExitCode.STOPPED.code() : SIGNALLED + number)));
    }
  }

  /** Sets what a signal does. With null, it ends the process at once. */
  synchronized void stopWith(@Nullable Runnable action) {
    stop = action;
  }

  synchronized boolean isRequested() {
    return requested;
  }

  private void received(int code) {
    Runnable action;
    synchronized (this) {
      requested = true;
      action = stop;
    }
    if (action == null) {
      System.exit(code);
    } else {
      action.run();
    }
  }
}
