package io.gleaner.faults.session;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a run exits with 0 only if every item of the input is done, and with 3 only if some
 * item cannot succeed.
 */
final class SoundVerdict implements Promise {
  @Override
  public String name() {
    return "Exit 0 only if all is done";
  }

  @Override
  public List<String> broken(Session session) {
    List<String> found = new ArrayList<>();
    for (int i = 0; i < session.acts().size(); i++) {
      Act act = session.acts().get(i);
      List<String> all = session.all().subList(0, session.plan().listed(i));
      List<String> missing = all.stream().filter(number -> !act.done().contains(number)).toList();
      if (act.exited(0) && !missing.isEmpty()) {
        found.add(
            "exit 0 with %d of %d items done, without %s: %s"
                .formatted(act.done().size(), all.size(), missing.get(0), act.line()));
      }
      if (act.exited(3) && session.plan().fate() != Fate.BAD) {
        found.add("exit 3, but every item can succeed: " + act.line());
      }
    }
    return found;
  }
}
