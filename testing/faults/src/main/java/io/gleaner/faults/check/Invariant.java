package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import java.util.List;

/** A property that must hold for every run. It is checked on the recorded evidence, without I/O. */
public interface Invariant {
  /** Returns the invariant's name for reports. */
  String name();

  /** Returns one sentence for each violation. */
  List<String> violations(Evidence evidence);
}
