package io.gleaner.faults.session;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The record of one session.
 *
 * @param plan what the user intended to do
 * @param acts the typed lines, in order
 * @param refusals messages about other commands that failed
 * @param left the processes that were still running some time after the end
 * @param folders the Jobs that have a state folder at the end
 */
public record Session(
    Plan plan, List<Act> acts, List<String> refusals, List<String> left, List<String> folders) {
  /** Returns the last typed line. */
  Act last() {
    return acts.getLast();
  }

  /** Returns the typed lines that belong to the last Job. */
  List<Act> ofLastJob() {
    int first = acts.size() - 1;
    while (first > 0 && !acts.get(first).anew()) {
      first--;
    }
    return acts.subList(first, acts.size());
  }

  /** Returns the numbers of all items. */
  List<String> all() {
    return IntStream.range(0, plan.items()).mapToObj(Plan::number).toList();
  }

  /** Returns true if a trouble of this kind was injected into the last Job. */
  boolean hit(Trouble.Kind kind) {
    return ofLastJob().stream().anyMatch(act -> act.hit(kind));
  }
}
