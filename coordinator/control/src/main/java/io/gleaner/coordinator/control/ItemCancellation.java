package io.gleaner.coordinator.control;

import io.gleaner.coordinator.items.fill.LostItemsCheck;
import io.gleaner.coordinator.job.session.ItemStates;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.coordinator.messages.GivenUpMessages;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.ItemState;
import io.gleaner.ledger.JobSnapshot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of cancelling some items of a Job.
 *
 * @param items the items' indexes, by the state in which they were found
 * @param tooLate true if some of the items are unfinished, but the Job had ended
 * @param givenUp the items that are messages, and that no later round runs
 */
public record ItemCancellation(Map<ItemState, BitSet> items, boolean tooLate, BitSet givenUp) {
  /** Says when a message of an open or a cancelled round can be given up. */
  public static final String NOT_YET_AN_ITEM =
      "A message of an open or cancelled round can be given up only once a fill or a run has queued it for the workers, who may start it at once.";

  /** Like {@link #of}, for the items that users see at these {@link MessagePositions positions}. */
  public static ItemCancellation at(JobSession session, Collection<Long> positions) {
    MessagePositions known = session.positions();
    return of(
        session,
        positions.stream()
            .map(at -> known.indexOf(at).orElseThrow(() -> unknown(session, at)))
            .toList());
  }

  /**
   * Cancels the items with these indexes, none of which may be negative. Throws a configuration
   * error, and cancels nothing, if the Job has no item with one of them.
   */
  public static ItemCancellation of(JobSession session, Collection<Long> indexes) {
    ItemStates found = ItemStates.cancel(session, indexes, position -> unknown(session, position));
    Optional<GivenUpMessages> messages = GivenUpMessages.of(session);
    return messages.isPresent()
        ? giveUp(messages.get(), found.items())
        : new ItemCancellation(found.items(), found.tooLate(), new BitSet());
  }

  /** A message is given up in whatever state it is, and also if its Job has ended. */
  private static ItemCancellation giveUp(GivenUpMessages messages, Map<ItemState, BitSet> items) {
    JobSnapshot job = messages.session().summary();
    BitSet givenUp = new BitSet();
    items.forEach((state, indexes) -> givenUp.or(state == ItemState.DONE ? new BitSet() : indexes));
    if (job.total() >= 0) {
      // The further items were added by others, and are no messages.
      givenUp.clear((int) job.mark(), Integer.MAX_VALUE);
    }
    messages.add(givenUp);
    messages.requireSeenByNextRound();
    items.values().forEach(indexes -> indexes.andNot(givenUp));
    items.values().removeIf(BitSet::isEmpty);
    boolean unfinished =
        items.containsKey(ItemState.RUNNING) || items.containsKey(ItemState.WAITING);
    return new ItemCancellation(items, job.ended() && unfinished, givenUp);
  }

  private static GleanerException unknown(JobSession session, long position) {
    JobSnapshot job = session.summary();
    Optional<GivenUpMessages> messages = GivenUpMessages.of(session);
    MessagePositions positions = session.positions();
    boolean isLeftOut = positions.indexOf(position).isEmpty();
    String fact;
    if (messages.filter(it -> it.ofEarlierRounds().contains(position)).isPresent()) {
      fact = "Item %2$s of Job %1$s is already given up.";
    } else if (isLeftOut && !positions.isPending()) {
      fact =
          "Item %2$s of Job %1$s is not in the current round, because it is done or was taken back for the next one. For the numbers of the failed messages, run gleaner dead-letters %1$s.";
    } else if (messages.isPresent()
        && (isLeftOut || (job.ended() && job.total() < 0) || session.laterRound().isPresent())) {
      fact = "Job %s has no item %s yet. " + NOT_YET_AN_ITEM;
    } else {
      return ItemStates.noSuchItem(session, position);
    }
    return GleanerException.configuration(
        fact.formatted(job.job(), position + 1, positions.positionOf(job.filled()))
            + " Nothing was cancelled.");
  }

  /** Returns true if an item could not be cancelled because it had already succeeded. */
  public boolean missedAny() {
    return items.containsKey(ItemState.DONE);
  }

  /** Returns one sentence for each state, which says what happens to its items. */
  public List<String> sentences(MessagePositions positions) {
    List<String> sentences = new ArrayList<>();
    items.forEach((state, indexes) -> {
      boolean one = indexes.cardinality() == 1;
      String outcome =
          switch (state) {
            case RUNNING ->
                one ? "is cancelled, and is being stopped" : "are cancelled, and are being stopped";
            case WAITING ->
                one ? "is cancelled, and will not start" : "are cancelled, and will not start";
            case DONE -> "could not be cancelled: already done";
            case FAILED -> "had already failed";
            case CANCELLED -> "had already been cancelled";
            case UNKNOWN -> "could not be found";
          };
      sentences.add(
          "%s %s %s."
              .formatted(
                  one ? "item" : "items",
                  LostItemsCheck.ranges(positions.positionsOf(indexes)),
                  outcome));
    });
    return sentences;
  }
}
