package io.gleaner.worker.state;

/** How many items a worker may run and prefetch, and how many it has finished. */
final class Workload {
  /** The number of slots since the run was scaled, or -1 if it is still that of the settings. */
  private int slots = -1;

  /** How many slots are still in use since the worker was last resized, which may be too many. */
  private int occupiedSlots;

  private Prefetch prefetch = Prefetch.UNKNOWN;

  /** True if the latest delivery was a chunk. */
  private boolean lastGotChunk;

  // The numbers of items that this worker has committed as done and as dead letters.
  private long done;
  private long dead;

  Workload copy() {
    Workload copy = new Workload();
    copy.slots = slots;
    copy.occupiedSlots = occupiedSlots;
    copy.prefetch = prefetch;
    copy.lastGotChunk = lastGotChunk;
    copy.done = done;
    copy.dead = dead;
    return copy;
  }

  int occupiedSlots() {
    return occupiedSlots;
  }

  Prefetch prefetch() {
    return prefetch;
  }

  boolean lastGotChunk() {
    return lastGotChunk;
  }

  void delivered(boolean chunk) {
    lastGotChunk = chunk;
  }

  long done() {
    return done;
  }

  long dead() {
    return dead;
  }

  long finished() {
    return done + dead;
  }

  /** Returns the current number of slots of a worker that started with {@code initial} slots. */
  int slots(int initial) {
    return slots < 0 ? initial : slots;
  }

  void resize(int from, int to) {
    occupiedSlots = Math.max(from, occupiedSlots);
    slots = to;
  }

  /** Gives up the surplus slots that the running items no longer need. */
  void vacateSlots(int running) {
    occupiedSlots = Math.min(occupiedSlots, running);
  }

  void updatePrefetch(Prefetch latest) {
    prefetch = latest;
  }

  void committed(int doneItems, int deadLetters) {
    done += doneItems;
    dead += deadLetters;
  }
}
