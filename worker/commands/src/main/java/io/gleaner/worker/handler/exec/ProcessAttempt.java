package io.gleaner.worker.handler.exec;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.OutsideSignals;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.SignalTarget;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that is run by a child process. Any thread may stop it at any time. Signals reach the
 * process only while it is attached to this attempt.
 */
final class ProcessAttempt implements RunningAttempt {
  private final @Nullable WarnSignal warning;
  private final Assignment assignment;
  private final AttemptLogs logs;
  private final OutsideSignals outside;
  private @Nullable SignalTarget child;
  private int requested;

  /** True if a stop was sent to the process while it was still working. */
  private boolean interrupted;

  /** True once the work has ended uninterrupted, so that only its output remains to be stored. */
  private boolean finished;

  private volatile boolean discardedSuccess;
  private boolean warningDue;
  private volatile boolean warned;
  private volatile boolean addedItems;
  private volatile boolean ranOutOfTime;

  ProcessAttempt(
      @Nullable WarnSignal warning,
      Assignment assignment,
      AttemptLogs logs,
      OutsideSignals outside) {
    this.warning = warning;
    this.assignment = assignment;
    this.logs = logs;
    this.outside = outside;
  }

  /**
   * Sends the warning only once, because a second one could interrupt the command while it saves.
   */
  @Override
  public synchronized void warn() {
    if (!warningDue) {
      warningDue = true;
      sendWarning();
    }
  }

  @Override
  public boolean warned() {
    return warned;
  }

  /** Returns how long the warning has given the attempt, or zero if it has not been warned. */
  synchronized Duration timeToSave() {
    return warned && warning != null ? warning.lead() : Duration.ZERO;
  }

  /** Notes that the timeout is near or has passed, and sends the warning if there is one. */
  void runOutOfTime() {
    ranOutOfTime = true;
    warn();
  }

  @Override
  public boolean ranOutOfTime() {
    return ranOutOfTime;
  }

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
  synchronized void attach(SignalTarget working) {
    child = working;
    if (requested != 0) {
      signal(requested);
    } else if (warningDue) {
      sendWarning();
    }
  }

  /** Detaches the process, so that later requests to stop this attempt do not reach it. */
  synchronized void detach() {
    child = null;
  }

  /** Returns true if a stop may have cut the work short. */
  synchronized boolean wasInterrupted() {
    return interrupted;
  }

  /**
   * Notes that the process has ended its work on the item. Unless it was interrupted, only {@link
   * #kill} keeps its output from being stored now.
   */
  synchronized void endWork() {
    finished = !interrupted;
    if (finished && requested == Child.TERM) {
      requested = 0;
    }
  }

  /**
   * Returns what the process has reported, but a failure in place of a success that followed a
   * stop. Call it after {@link #endWork}, and before any output is delivered.
   */
  AttemptOutcome confirm(AttemptOutcome reported) {
    discardedSuccess =
        reported.kind() == AttemptOutcome.Kind.DONE
            && (wasInterrupted() || outside.mayHaveReached(reported.durationMillis()));
    return discardedSuccess ? reported.discarded() : reported;
  }

  @Override
  public boolean discardedSuccess() {
    return discardedSuccess;
  }

  private synchronized void signal(int signal) {
    if (finished && signal == Child.TERM) {
      return;
    }
    requested = requested == Child.KILL ? Child.KILL : signal;
    if (child != null) {
      interrupted |= !finished && !child.hasFinished();
      child.signalGroup(signal);
    }
  }

  private void sendWarning() {
    if (child != null && warning != null) {
      warned = true;
      logs.note(assignment, "was sent the warning signal SIG" + warning.name());
      child.signalGroup(Child.number(warning.name()));
    }
  }

  void noteAddedItems() {
    addedItems = true;
  }

  @Override
  public boolean addedItems() {
    return addedItems;
  }
}
