package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import java.util.ArrayList;
import java.util.List;

/** The invariants that are checked after each run. */
public final class Invariants {
  private static final List<Invariant> ALL =
      List.of(
          new NoLoss(),
          new OneCommit(),
          new SoundEnd(),
          new QuietEnd(),
          new LiveEnd(),
          new DoubtIsNeverSuccess(),
          new Order(),
          new WholeResults(),
          new UserFilesStay(),
          new FinishedWorkOnly(),
          new NoOverlap(),
          new NothingLeft(),
          new TakenOverInTime(),
          new AttemptsCount(),
          new RestartKeepsWork(),
          new OutageKeepsWork(),
          new CheckpointsKeepWork(),
          new BadHostIsAvoided(),
          new WholeFiles(),
          new CancelledStaysCancelled());

  private Invariants() {}

  public static List<Invariant> all() {
    return ALL;
  }

  /** Checks all invariants and returns their violations. */
  public static List<Violation> check(Evidence evidence) {
    List<Violation> found = new ArrayList<>();
    for (Invariant invariant : ALL) {
      found.addAll(Violation.of(invariant.name(), invariant.violations(evidence)));
    }
    return found;
  }
}
