package io.gleaner.worker.state;

/** Creates the states of new workers that prefetch without having measured any item. */
final class PrefetchingWorkers {
  private PrefetchingWorkers() {}

  /** Returns a new worker that prefetches this many items. */
  static MachineState ahead(int items) {
    return of(items, false);
  }

  /** Returns a new prefetching worker. With {@code slowDisk}, it always treats barriers as slow. */
  static MachineState of(int ahead, boolean slowDisk) {
    MachineState state = MachineState.START.copy();
    state.workload.updatePrefetch(new Prefetch(0, 0, ahead, 0, slowDisk ? Long.MAX_VALUE / 2 : 0));
    return state;
  }
}
