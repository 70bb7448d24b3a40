package io.gleaner.faults.evidence;

/** The kinds of lines in the journal. */
public enum EventKind {
  /** A handler has started. The detail is the number of steps that its checkpoint has. */
  START,
  /** A handler's child process is alive. The child writes this line many times a second. */
  TICK,
  /** A starting handler found a live process of an earlier attempt, whose token is the detail. */
  LEFT,
  /** A starting handler found a paused process of an earlier attempt, whose token is the detail. */
  PAUSED,
  /** A handler has saved a checkpoint. The detail is the number of steps that are done. */
  SAVED,
  /** A handler is about to kill its own worker. */
  SUICIDE,
  /** A handler is about to exit. The detail is its exit code. */
  END,
  /** A handler has got SIGTERM, and is about to exit with 0 although it has not finished. */
  QUIT,
  /** The harness has started a process, whose id is in the worker field. */
  BEGAN,
  /** A process that the harness started has exited. The detail is its exit code. */
  EXIT,
  /**
   * A worker that a coordinator launched has exited. The detail is its exit code, if its log has
   * one.
   */
  GONE,
  /** A fault has killed a worker or a coordinator. */
  KILLED,
  /** A fault has sent SIGTERM to a worker. */
  ASKED,
  /** A fault has frozen a worker. The detail is {@code all} if its handlers are frozen too. */
  FROZEN,
  /** A frozen worker has been thawed. */
  THAWED,
  /** {@code gleaner cancel} is about to be run for an item. */
  CANCEL,
  /**
   * {@code gleaner cancel} has succeeded. The detail is the ledger's latest fencing token after it.
   */
  CANCELLED,
  /** {@code gleaner scale} is about to be run. The detail is the number of workers. */
  SCALE,
  /** A fault is being injected. The index is its number, and the detail is its name. */
  FAULT,
  /** A fault is over. The index is its number. */
  HEALED,
  /** The harness has stopped waiting. The detail says whether the run ended in time. */
  OVER
}
