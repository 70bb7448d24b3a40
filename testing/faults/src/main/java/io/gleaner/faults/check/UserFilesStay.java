package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import java.util.List;

/** Checks that no file of the user's was deleted or changed, whatever its name. */
final class UserFilesStay implements Invariant {
  @Override
  public String name() {
    return "9 Your files stay";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    return evidence.harmedFiles().stream().map(name -> name + " was deleted or changed").toList();
  }
}
