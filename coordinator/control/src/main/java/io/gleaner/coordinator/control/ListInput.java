package io.gleaner.coordinator.control;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.ledger.InputRule;
import java.nio.file.Path;
import java.util.Optional;

/** The list that a run or a fill is given, as a {@link Rerun} needs it. */
public interface ListInput {
  /** Returns the rule by which the input of a new Job is read. */
  InputRule wantedRule();

  /** Reads the input by this rule from now on. */
  void follow(InputRule rule);

  /**
   * Opens the whole list for one pass.
   *
   * @param hasResults whether an empty pipe should be refused, because its writer has probably
   *     failed
   */
  ItemCursor read(boolean hasResults);

  /** Returns this list as one of messages, if it is one. */
  default Optional<MessageList> messages() {
    return Optional.empty();
  }

  /** Returns whether no list is given, so that the stored one is meant if there is any. */
  default boolean isLeftOut() {
    return false;
  }

  /** Returns whether the list would have to be typed at a terminal, or is known to be stored. */
  default boolean isTyped() {
    return false;
  }

  /**
   * Returns whether {@code --when-newer} alone runs finished items again, which gives them new
   * numbers.
   */
  default boolean mayBeRenumbered() {
    return false;
  }

  /** Returns whether the run can open the input again after {@link #read}. */
  default boolean canReadAgain() {
    return false;
  }

  /**
   * Returns the user's file of JSON Lines, which may hold the only copy of an early release's
   * results.
   */
  default Optional<Path> resultFile() {
    return Optional.empty();
  }
}
