package io.gleaner.worker.handler.exec;

import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.posix.Child;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that is run by a child process. Any thread may stop it at any time. Signals reach the
 * process only while it is attached to this attempt.
 */
final class ProcessAttempt implements RunningAttempt {
  private @Nullable Child child;
  private int requested;

  @Override
  public void terminate() {
    signal(Child.TERM);
  }

  @Override
  public void kill() {
    signal(Child.KILL);
  }

  @Override
  public synchronized boolean stopRequested() {
    return requested != 0;
  }

  /**
   * Attaches the process that runs this attempt. If a stop was already requested, the process is
   * signalled immediately.
   */
  synchronized void attach(Child working) {
    child = working;
    if (requested != 0) {
      working.signalGroup(requested);
    }
  }

  /** Detaches the process, so that later requests to stop this attempt do not reach it. */
  synchronized void detach() {
    child = null;
  }

  private synchronized void signal(int signal) {
    requested = requested == Child.KILL ? Child.KILL : signal;
    if (child != null) {
      child.signalGroup(signal);
    }
  }
}
