package io.gleaner.faults.session;

import java.util.ArrayList;
import java.util.List;

/** Checks that a session leaves no process behind, and no folder of a complete unnamed Job. */
final class CleanEnd implements Promise {
  @Override
  public String name() {
    return "Nothing stays behind";
  }

  @Override
  public List<String> broken(Session session) {
    List<String> found = new ArrayList<>();
    session.left().forEach(process -> found.add("it runs on: " + process));
    // Each abandoned Job keeps its folder, because the user may still resume it.
    long givenUp = session.acts().stream().filter(Act::anew).count();
    boolean over = !session.plan().named() && session.last().exited(0);
    long expected = session.plan().named() ? 1 : Math.max(0, givenUp - (over ? 1 : 0));
    if (session.folders().size() > expected) {
      found.add("folders of Jobs that are over: " + session.folders());
    }
    return found;
  }
}
