package io.gleaner.worker.resources;

/**
 * Lets one worker process at a time collect shares. An item that needs many shares therefore gets
 * them before later items, and two such items cannot each hold half of what both need. Not
 * thread-safe.
 */
final class Turnstile {
  private final RangeLocks locks;

  /** The lock of the process that is collecting shares. */
  private final long inside;

  /** The lock of the process that is next, which keeps the one inside from entering again first. */
  private final long next;

  private boolean isInside;
  private boolean isNext;

  Turnstile(RangeLocks locks, String scope) {
    this.locks = locks;
    this.inside = RangeLocks.region(scope + " turnstile");
    this.next = inside + 1;
  }

  /** Moves forward as far as possible, and returns true if it is this process's turn. */
  boolean tryEnter() {
    isNext = isNext || (!isInside && locks.tryLock(next, 1));
    if (isNext && locks.tryLock(inside, 1)) {
      locks.unlock(next);
      isNext = false;
      isInside = true;
    }
    return isInside;
  }

  /** Gives up this process's turn or its place in line. */
  void leave() {
    if (isInside || isNext) {
      locks.unlock(isInside ? inside : next);
    }
    isInside = false;
    isNext = false;
  }

  /** Returns true if any process is collecting shares. */
  boolean isOccupied() {
    return !locks.isFree(inside);
  }
}
