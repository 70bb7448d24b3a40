package io.gleaner.coordinator.plan;

/**
 * What the plan says about one item of the list.
 *
 * @param lacksInput whether a declared input is missing or unreadable
 */
public record Decision(State state, Action action, boolean lacksInput) {
  /** How an item compares with its record. */
  public enum State {
    NEW,
    FAILED,
    DONE,
    CELL_CHANGED,
    INPUT_CHANGED,
    OUTPUT_MISSING,
    OUTPUT_UNRECORDED,
    OUTPUT_OVERWRITTEN,
    RESULT_LOST,
    REDO;

    /** Returns whether the item has been done, but its result is no longer the right one. */
    public boolean isOutOfDate() {
      return this != NEW && this != FAILED && this != DONE;
    }

    /** Returns whether a file of the item differs from the one that its result was made with. */
    public boolean concernsFiles() {
      return this == INPUT_CHANGED
          || this == OUTPUT_MISSING
          || this == OUTPUT_UNRECORDED
          || this == OUTPUT_OVERWRITTEN;
    }
  }

  /** What becomes of an item. */
  public enum Action {
    /** Its result is kept. */
    KEEP,
    RUN,
    /** A worker will find that its output is up to date. */
    SKIP,
    /** It would have to run without an input, and fails instead. */
    FAIL
  }

  /** Returns whether the item keeps its result. */
  public boolean keeps() {
    return action == Action.KEEP;
  }
}
