package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.Identity;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The finished items that the user wants to run again.
 *
 * @param numbers positions in the list, from 1
 * @param missing whether to run the items whose results are missing
 */
public record Redo(boolean all, Set<Long> numbers, boolean missing) {
  /** Redoes nothing. */
  public static final Redo NOTHING = new Redo(false, Set.of());

  private static final String ALL = "all";

  /** Creates a request that names its items. */
  public Redo(boolean all, Set<Long> numbers) {
    this(all, numbers, /* missing= */ false);
  }

  /**
   * Returns the words by which a later run recognizes this request. Throws if the list lacks an
   * item.
   */
  Set<String> marks(List<Identity> list) {
    return all
        ? Set.of(ALL)
        : numbers.stream().map(number -> mark(number, list)).collect(Collectors.toSet());
  }

  /** Returns this request without what an unfinished run has begun to redo. */
  Redo without(Set<String> begun, List<Identity> list) {
    return new Redo(
        all && !begun.contains(ALL),
        numbers.stream()
            .filter(number -> !begun.contains(mark(number, list)))
            .collect(Collectors.toSet()),
        missing);
  }

  boolean covers(int position) {
    return all || (!numbers.isEmpty() && numbers.contains(position + 1L));
  }

  private static String mark(long number, List<Identity> list) {
    GleanerException.refuseIf(
        number < 1 || number > list.size(),
        "Item %s cannot be redone: the list has %s, numbered from 1."
            .formatted(number, Texts.count(list.size(), "item")));
    return number + ":" + Long.toHexString(list.get((int) number - 1).cells());
  }
}
