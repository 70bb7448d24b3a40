package io.gleaner.coordinator.plan;

import java.util.function.IntPredicate;

/**
 * Says how items are recognized, and which of those that are out of date run again.
 *
 * @param strict whether an item never starts without its inputs, and workers never skip one
 * @param comparesTimes whether the Job has both {@code --when-newer} and {@code --output}
 * @param redo selects the positions of the items that the user wants to run again
 */
public record Policy(Kind kind, boolean strict, boolean comparesTimes, IntPredicate redo) {
  /** The options that have a policy of their own. */
  public enum Kind {
    /** An item is known by its used cells, and runs whenever it is out of date. */
    REFRESH,
    /** An item is known by all its bytes, and runs again only for {@code --when-newer}. */
    UPDATE,
    /** Like {@link #UPDATE}, but an item is also known by its key. */
    UPDATE_BY_KEY
  }
}
