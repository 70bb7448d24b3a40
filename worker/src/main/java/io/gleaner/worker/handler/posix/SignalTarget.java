package io.gleaner.worker.handler.posix;

/** Receives the signals that stop or warn an attempt. Any thread may call it. */
@FunctionalInterface
public interface SignalTarget {
  /** Sends a signal to whatever runs the attempt. */
  void signalGroup(int signal);
}
