package io.gleaner.worker.state;

/** A worker's durability barriers, which are numbered from 1. Only one is in flight at a time. */
final class BarrierState {
  /** The number of the barrier that was requested last, or 0. */
  private long latest;

  /** The time at which the barrier in flight was requested. */
  private long pendingSince = MachineState.NEVER;

  /** The barrier that must pass before the worker exits with the Job's verdict, or 0. */
  private long forEnd;

  /** The barrier that the latest extension of a lease waits for, or 0. */
  private long forExtension;

  BarrierState copy() {
    BarrierState copy = new BarrierState();
    copy.latest = latest;
    copy.pendingSince = pendingSince;
    copy.forEnd = forEnd;
    copy.forExtension = forExtension;
    return copy;
  }

  long latest() {
    return latest;
  }

  long pendingSince() {
    return pendingSince;
  }

  long forEnd() {
    return forEnd;
  }

  long forExtension() {
    return forExtension;
  }

  /** Returns the number of the first barrier that can make durable what the worker knows now. */
  long next() {
    return latest + 1;
  }

  boolean isPending() {
    return pendingSince != MachineState.NEVER;
  }

  /** Returns true if the Job's end or a lease waits for a barrier that was not yet requested. */
  boolean isNextNeeded() {
    return Math.max(forEnd, forExtension) > latest;
  }

  /** Begins the next barrier, and returns its number. */
  long begin(long now) {
    pendingSince = now;
    return ++latest;
  }

  void passed() {
    pendingSince = MachineState.NEVER;
  }

  void broken() {
    pendingSince = MachineState.NEVER;
    forEnd = 0;
    forExtension = 0;
  }

  void requireForExtension() {
    forExtension = next();
  }

  void requireForEnd() {
    forEnd = next();
  }

  /** Notes that the Job's end is in doubt again, so that no earlier barrier counts for it. */
  void forgetEnd() {
    forEnd = 0;
  }
}
