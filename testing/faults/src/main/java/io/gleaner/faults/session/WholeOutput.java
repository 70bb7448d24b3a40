package io.gleaner.faults.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that the output has every result exactly once after the last run. */
final class WholeOutput implements Promise {
  @Override
  public String name() {
    return "The output has every result once";
  }

  @Override
  public List<String> broken(Session session) {
    Act last = session.last();
    if (!last.exited(0) && !last.exited(3)) {
      return List.of();
    }
    return switch (session.plan().output()) {
      case TERMINAL -> onScreens(session);
      case OVERWRITTEN, APPENDED, READER, FRAIL_READER -> inFile(session, last);
      case RESULTS -> newest(session, last);
    };
  }

  private static List<String> inFile(Session session, Act last) {
    List<String> numbers = last.written().stream().map(Act.ResultLine::number).toList();
    List<String> found = new ArrayList<>(counted(session, numbers.stream(), true));
    boolean ordered = session.plan().keepsOrder() && session.plan().fate() != Fate.BAD;
    if (ordered && !numbers.equals(numbers.stream().sorted().toList())) {
      found.add("the results are not in the order of the input");
    }
    return found;
  }

  /**
   * Checks the results on the screens of all runs together. A result that was not yet shown when
   * the terminal closed is excused.
   */
  private static List<String> onScreens(Session session) {
    Stream<String> shown =
        session.ofLastJob().stream()
            .flatMap(act -> Stream.concat(act.shown().stream(), act.unseen().stream()));
    // If a run is killed between showing a result and recording that, the result is shown again.
    boolean once = !session.hit(Trouble.Kind.KILLED) && !session.hit(Trouble.Kind.CLOSED_TERMINAL);
    return counted(session, shown, once);
  }

  private static List<String> newest(Session session, Act last) {
    List<String> found =
        new ArrayList<>(
            counted(
                session,
                last.written().stream()
                    .filter(line -> line.status().equals("done"))
                    .map(Act.ResultLine::number),
                true));
    last.written().stream()
        .filter(line -> line.status().equals("failed"))
        .filter(line -> last.done().contains(line.number()))
        .forEach(line -> found.add(line.number() + " is done, and its failure still counts"));
    return found;
  }

  private static List<String> counted(Session session, Stream<String> results, boolean once) {
    Map<String, Integer> times = new HashMap<>();
    results.forEach(number -> times.merge(number, 1, Integer::sum));
    List<String> found = new ArrayList<>();
    for (String number : session.all()) {
      int n = times.getOrDefault(number, 0);
      if (n == 0 && session.last().done().contains(number)) {
        found.add("the result of %s is missing".formatted(number));
      } else if (n > 1 && once) {
        found.add("the result of %s is there %d times".formatted(number, n));
      }
    }
    return found;
  }
}
