package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import java.util.ArrayList;
import java.util.List;

/** Checks that a host on which every item fails soon gets no more items. */
final class BadHostIsAvoided implements Invariant {
  /** The exit code of handler.sh on a broken host. */
  static final String BROKEN_EXIT = "127";

  /**
   * A host pauses after five failures in a row. Each item that was already running may end such a
   * row by succeeding, and further items start before the pause takes effect.
   */
  private static final int MAX_FAILURES_PER_SLOT = 10;

  /** The pauses between the trials of a host double, so only a few fit into a fault. */
  private static final int MAX_TRIALS = 5;

  @Override
  public String name() {
    return "A bad host is avoided";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    for (FaultPeriod fault : FaultPeriod.all(evidence)) {
      long failures =
          evidence.of(EventKind.END).stream()
              .filter(end -> end.detail().equals(BROKEN_EXIT) && fault.overlaps(end, end))
              .count();
      if (failures > (long) MAX_FAILURES_PER_SLOT * evidence.concurrency() + MAX_TRIALS) {
        found.add(
            "%d attempts failed on the broken host %s"
                .formatted(failures, fault.healed().worker()));
      }
    }
    return found;
  }
}
