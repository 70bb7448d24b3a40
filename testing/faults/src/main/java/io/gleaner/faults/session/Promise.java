package io.gleaner.faults.session;

import io.gleaner.faults.check.Violation;
import java.util.ArrayList;
import java.util.List;

/** A property that a user can rely on, which is checked after each session. */
public interface Promise {
  /** The promises that are checked. */
  List<Promise> ALL =
      List.of(
          new SoundVerdict(),
          new DoneStaysDone(),
          new KnownExit(),
          new WholeOutput(),
          new QuickAnswer(),
          new CleanEnd());

  /** Returns the promise's name for reports. */
  String name();

  /** Returns one sentence for each violation. */
  List<String> broken(Session session);

  /** Checks all promises and returns their violations. */
  static List<Violation> check(Session session) {
    List<Violation> found = new ArrayList<>();
    ALL.forEach(promise -> found.addAll(Violation.of(promise.name(), promise.broken(session))));
    return found;
  }
}
