package io.gleaner.worker.state;

import org.jspecify.annotations.Nullable;

/** When and why a worker stops. {@link Shutdown} carries that out. */
final class Lifetime {
  /** The time at which running handlers are stopped. */
  private long stopAt = MachineState.NEVER;

  /**
   * The problem that the user must fix and that makes the worker stop, or null if there is none.
   */
  private @Nullable String refusal;

  /** The exit to take because the Job's ledger is gone, or null while the ledger exists. */
  private WorkerEffect.@Nullable Exit failure;

  /** True once another program has told the worker's commands to stop. */
  private boolean commandsSignalled;

  /** True once the worker has decided to exit. It ignores all later events. */
  private boolean exited;

  /** Null unless the worker has {@link AllocationLimits}. */
  private @Nullable AllocationState allocation;

  Lifetime copy() {
    Lifetime copy = new Lifetime();
    copy.stopAt = stopAt;
    copy.refusal = refusal;
    copy.failure = failure;
    copy.commandsSignalled = commandsSignalled;
    copy.exited = exited;
    copy.allocation = allocation;
    return copy;
  }

  long stopAt() {
    return stopAt;
  }

  @Nullable String refusal() {
    return refusal;
  }

  WorkerEffect.@Nullable Exit failure() {
    return failure;
  }

  boolean commandsSignalled() {
    return commandsSignalled;
  }

  void noteCommandsSignalled() {
    commandsSignalled = true;
  }

  boolean exited() {
    return exited;
  }

  @Nullable AllocationState allocation() {
    return allocation;
  }

  /** Returns true while the worker's run is being requeued. */
  boolean inHandover() {
    return allocation != null && allocation.handover();
  }

  boolean stopping() {
    return stopAt != MachineState.NEVER;
  }

  /** Makes the worker take no more items, and stop its handlers at this time at the latest. */
  void stopBy(long time) {
    stopAt = Math.min(stopAt, time);
  }

  /** Withdraws a stop whose only reason was a time limit that has moved. */
  void cancelStop() {
    stopAt = MachineState.NEVER;
  }

  /**
   * Stops the worker because of a problem that the user must fix. The worker exits with a usage
   * error and this message.
   */
  void refuse(String why, long now) {
    refusal = why;
    stopBy(now);
  }

  /** Notes that the Job's ledger is gone. Only the first call decides how the worker exits. */
  void fail(WorkerEffect.Exit exit) {
    if (failure == null) {
      failure = exit;
    }
  }

  void exit() {
    exited = true;
  }

  void updateAllocation(AllocationState latest) {
    allocation = latest;
  }
}
