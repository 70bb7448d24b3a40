package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that each item is committed once, and a second time only if it was retried as a dead
 * letter. The committed attempt must have run to its end in the journal without being superseded.
 *
 * <p>A commit follows its handler's end, and a handler starts after its grant. So if a newer
 * attempt started before the committed one ended, a superseded attempt was committed. If the Job
 * starts backup attempts, it takes two newer attempts to supersede one.
 */
final class OneCommit implements Invariant {
  @Override
  public String name() {
    return "2 One commit";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    Set<Integer> done = new HashSet<>();
    Set<Integer> failed = new HashSet<>();
    for (Result result : evidence.results()) {
      if (!(result.done() ? done : failed).add(result.index())) {
        found.add("item %d has two results".formatted(result.index()));
      }
      if (result.done()) {
        winner(evidence, result, found);
      } else {
        failure(evidence, result, found);
      }
    }
    // After a retry, an item may have both a failure and a success.
    if (!evidence.fates().retried()) {
      done.stream()
          .filter(failed::contains)
          .forEach(index -> found.add("item %d has failed and is done".formatted(index)));
    }
    Set<List<Long>> started = new HashSet<>();
    for (JournalEvent start : evidence.of(EventKind.START)) {
      if (!started.add(List.of((long) start.index(), start.token()))) {
        found.add(
            "item %d was started twice under the token %d".formatted(start.index(), start.token()));
      }
    }
    return found;
  }

  private static void failure(Evidence evidence, Result result, List<String> found) {
    if (!evidence.fates().doomed().contains(result.index())
        && !evidence.mayBeCancelled(result.index())) {
      found.add("item %d failed for good, though its handler succeeds".formatted(result.index()));
    }
  }

  private static void winner(Evidence evidence, Result result, List<String> found) {
    Optional<JournalEvent> end =
        evidence.of(EventKind.END).stream()
            .filter(e -> e.index() == result.index() && e.token() == result.token())
            .findFirst();
    if (end.isEmpty()) {
      found.add(
          "the result of item %d has the token %d, under which no handler came to its end"
              .formatted(result.index(), result.token()));
      return;
    }
    if (end.get().attempt() != result.attempt()) {
      found.add(
          "the result of item %d says attempt %d, but its handler ran as attempt %d"
              .formatted(result.index(), result.attempt(), end.get().attempt()));
    }
    evidence.of(EventKind.START).stream()
        .filter(start -> start.index() == result.index() && start.token() > result.token())
        .filter(start -> start.line() < end.get().line())
        .skip(evidence.speculates() ? 1 : 0)
        .findFirst()
        .ifPresent(newer ->
            found.add(
                "item %d was committed under the token %d, though attempt %d had started before"
                        .formatted(result.index(), result.token(), newer.attempt())
                    + " under the token "
                    + newer.token()));
  }
}
