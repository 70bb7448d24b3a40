package io.gleaner.faults.run;

import io.gleaner.faults.evidence.Fates;
import java.util.Set;

/** What a run does about items whose handlers always fail. */
enum Deaths {
  /** The run has no such items. */
  NONE,
  /** The Job tolerates that many failed items. */
  TOLERATED,
  /** The items fail the Job. */
  FINAL,
  /** The handlers are repaired and the items retried as soon as there is a dead letter. */
  RETRIED_ON_THE_WAY,
  /** The handlers are repaired and the items retried after the Job has failed. */
  RETRIED_AFTER_THE_END;

  /** Cycles through all values except NONE. */
  static Deaths ofTurn(int turn) {
    return values()[1 + turn % (values().length - 1)];
  }

  boolean retried() {
    return this == RETRIED_ON_THE_WAY || this == RETRIED_AFTER_THE_END;
  }

  Fates fates(Set<Integer> doomed) {
    return new Fates(doomed, this == TOLERATED, retried());
  }
}
