package io.gleaner.faults.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks that a run does not repeat finished items if the run before it ended undisturbed. */
final class DoneStaysDone implements Promise {
  @Override
  public String name() {
    return "What is done is not done again";
  }

  @Override
  public List<String> broken(Session session) {
    List<String> found = new ArrayList<>();
    List<Act> acts = session.ofLastJob();
    for (int i = 1; i < acts.size(); i++) {
      Act before = acts.get(i - 1);
      Act act = acts.get(i);
      Set<String> fresh = new TreeSet<>(act.done());
      fresh.removeAll(before.done());
      boolean ended = !before.struck() && (before.exited(0) || before.exited(3));
      if (ended && act.worked() > fresh.size()) {
        found.add(
            "%d items were done again: %s".formatted(act.worked() - fresh.size(), act.line()));
      }
    }
    return found;
  }
}
