package io.gleaner.worker.state;

/** Workers that know already how many items to take ahead. */
final class PrefetchingWorkers {
  private PrefetchingWorkers() {}

  /** A worker that has just started, and takes so many items ahead. */
  static WorkerState ahead(int items) {
    return of(items, false);
  }

  /** The same, where barriers are so slow that no quick one changes that. */
  static WorkerState of(int ahead, boolean slowDisk) {
    WorkerState state = WorkerState.START.copy();
    state.workload.updatePrefetch(new Prefetch(0, 0, ahead, 0, slowDisk ? Long.MAX_VALUE / 2 : 0));
    return state;
  }
}
