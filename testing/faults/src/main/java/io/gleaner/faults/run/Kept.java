package io.gleaner.faults.run;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.fault.Target;
import io.gleaner.faults.process.Polling;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A process that is restarted, as Kubernetes or a user would, whenever it exits without a verdict
 * (0 or 3). Each start has its own id. This class is thread-safe.
 */
final class Kept {
  private static final long AGAIN_MILLIS = 500;
  private static final int FAILED = 3;
  private static final int NONE = -1;

  private final String name;
  private final Journal journal;
  private final Function<String, Process> starting;
  private final ObjIntConsumer<String> onExit;
  private int starts;
  private @Nullable Process process;
  private int verdict = NONE;
  private boolean dismissed;
  private volatile boolean held;

  Kept(String name, Journal journal, Function<String, Process> starting) {
    this(name, journal, starting, (id, code) -> {});
  }

  /** Also passes the id and the code of each exit to {@code onExit}, before any restart. */
  Kept(
      String name,
      Journal journal,
      Function<String, Process> starting,
      ObjIntConsumer<String> onExit) {
    this.name = name;
    this.journal = journal;
    this.starting = starting;
    this.onExit = onExit;
  }

  /** Starts the process, and a thread that restarts it. */
  void start() {
    Process first = launch();
    if (first != null) {
      Thread thread = new Thread(() -> keep(first), "keeps " + name);
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void keep(Process first) {
    Process running = first;
    while (running != null) {
      int code;
      try {
        code = running.waitFor();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      ended(running.pid(), code);
      running = !speaksOfTheEnd(code) && awaitRestart() ? launch() : null;
    }
  }

  /** Sets whether a restart must wait. */
  void hold(boolean held) {
    this.held = held;
  }

  /** Waits until the process may be restarted. Returns false if the thread was interrupted. */
  private boolean awaitRestart() {
    while (Polling.pause(AGAIN_MILLIS)) {
      if (!held) {
        return true;
      }
    }
    return false;
  }

  private synchronized @Nullable Process launch() {
    if (dismissed) {
      return null;
    }
    starts++;
    journal.note(EventKind.BEGAN, id(), "-");
    process = starting.apply(id());
    return process;
  }

  private synchronized void ended(long pid, int code) {
    verdict = speaksOfTheEnd(code) ? code : NONE;
    if (!dismissed) {
      journal.ended(id(), pid, code);
      onExit.accept(id(), code);
    }
  }

  private String id() {
    return name + "-" + starts;
  }

  /** Returns the process if it is running. */
  synchronized Optional<Target> target() {
    Process last = process;
    return last != null && last.isAlive()
        ? Optional.of(new Target(id(), last.pid()))
        : Optional.empty();
  }

  /** Returns true if the process has exited with this verdict and has not been restarted. */
  synchronized boolean endedWith(int code) {
    return verdict == code;
  }

  /** Restarts the process if it has exited with a verdict. */
  void again() {
    synchronized (this) {
      if (verdict == NONE) {
        return;
      }
      verdict = NONE;
    }
    start();
  }

  private static boolean speaksOfTheEnd(int code) {
    return code == 0 || code == FAILED;
  }

  /** Kills the process and prevents further restarts. */
  synchronized void kill() {
    dismissed = true;
    if (process != null) {
      process.destroyForcibly();
    }
  }
}
