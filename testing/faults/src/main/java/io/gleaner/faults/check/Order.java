package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.LedgerEnd;
import io.gleaner.faults.evidence.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks that every result that was shown is durable. After all restarts, the results and the
 * ledger must agree on every item, and the ledger's counter must match its bitmap.
 */
final class Order implements Invariant {
  @Override
  public String name() {
    return "7 Order";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    LedgerEnd ledger = evidence.ledger();
    Set<Integer> shown =
        evidence.results().stream()
            .filter(Result::done)
            .map(Result::index)
            .collect(Collectors.toSet());
    difference(ledger.done(), shown)
        .forEach(i -> found.add("item %d is done, but has no result".formatted(i)));
    difference(shown, ledger.done())
        .forEach(i -> found.add("item %d has a result, but is not done".formatted(i)));
    deadLetters(evidence, found);
    if (ledger.counted() != ledger.done().size()) {
      found.add(
          "the ledger counts %d items done, but %d bits are set"
              .formatted(ledger.counted(), ledger.done().size()));
    }
    if (evidence.decided() && ledger.leases() > 0) {
      found.add("the Job has ended, but %d leases are left".formatted(ledger.leases()));
    }
    evidence.results().stream()
        .filter(result -> !result.uid().equals(ledger.uid()))
        .forEach(result ->
            found.add("the result of item %d is another Job's".formatted(result.index())));
    return found;
  }

  /**
   * Checks that each dead letter has a failed result, and that each failed result is a dead letter
   * unless the Job was retried.
   */
  private static void deadLetters(Evidence evidence, List<String> found) {
    Set<Integer> failed =
        evidence.results().stream()
            .filter(result -> !result.done())
            .map(Result::index)
            .collect(Collectors.toSet());
    difference(evidence.ledger().dead(), failed)
        .forEach(i -> found.add("item %d is a dead letter, but has no result".formatted(i)));
    if (!evidence.fates().retried()) {
      difference(failed, evidence.ledger().dead())
          .forEach(i -> found.add("item %d has failed, but is no dead letter".formatted(i)));
    }
  }

  private static Set<Integer> difference(Set<Integer> all, Set<Integer> without) {
    Set<Integer> rest = new TreeSet<>(all);
    rest.removeAll(without);
    return rest;
  }
}
