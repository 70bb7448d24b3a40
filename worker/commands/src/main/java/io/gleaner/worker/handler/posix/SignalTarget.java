package io.gleaner.worker.handler.posix;

/** Receives the signals that stop or warn an attempt. Any thread may call it. */
public interface SignalTarget {
  /** Sends a signal to whatever runs the attempt. */
  void signalGroup(int signal);

  /** Returns true if the work has already ended, so that no signal can cut it short. */
  boolean hasFinished();
}
