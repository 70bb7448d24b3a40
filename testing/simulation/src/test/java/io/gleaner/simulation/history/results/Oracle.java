package io.gleaner.simulation.history.results;

import io.gleaner.simulation.history.results.ResultDriver.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The rules by which a command's exit code and its destination are compared with the model. */
record Oracle(Setup setup, Items items) {
  @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a new dependency.
  static void require(boolean holds, String otherwise, Object... details) {
    if (!holds) {
      throw new AssertionError(otherwise.formatted(details));
    }
  }

  /** Checks what holds for every exit code: no result is wrong, repeated or out of order. */
  void checkSound(Destination destination, Delivery delivery) {
    // An update numbers the remaining items anew, and a folder keeps their earlier failures.
    boolean renumbered = items.updates > 0;
    List<Integer> found =
        renumbered && destination == Destination.FOLDER ? delivery.done() : delivery.items();
    require(Set.copyOf(found).size() == found.size(), "results are repeated: %s", found);
    for (Delivery.Result result : delivery.results()) {
      require(
          !result.done()
              || (items.everDone.contains(result.item())
                  && result.output().equals(setup.output(result.item()))),
          "a result differs from that of a serial run: item %s",
          result.item());
    }
    if (!renumbered && (destination == Destination.ORDERED || destination == Destination.TABLE)) {
      require(found.equals(found.stream().sorted().toList()), "results are unordered: %s", found);
    }
  }

  /** Checks that a file has kept the results that it had, unless a rollback has undone them. */
  void checkKept(Delivery before, Delivery after) {
    require(
        before.done().stream().filter(items.done::contains).allMatch(after.done()::contains),
        "the destination has lost results: it had %s, and has %s",
        before.done(),
        after.done());
  }

  /**
   * Returns the items that have ended, but have no result in a destination.
   *
   * @param exempt the items whose results need not be there
   */
  Set<Integer> lacking(Delivery delivery, boolean showsFailures, Collection<Integer> exempt) {
    Set<Integer> lacking = new TreeSet<>(items.done);
    lacking.removeAll(delivery.done());
    if (showsFailures) {
      items.failed.stream().filter(it -> !delivery.items().contains(it)).forEach(lacking::add);
    }
    lacking.removeAll(exempt);
    return lacking;
  }

  /**
   * Checks a command's exit code and its message.
   *
   * @param mayLack whether some results may be out of the command's reach
   */
  void checkExit(Outcome outcome, Set<Integer> lacking, boolean mayLack) {
    int code = outcome.exitCode();
    boolean admits = outcome.err().contains("missing");
    if (items.unfinished() > 0 || !items.failed.isEmpty()) {
      int expected = items.unfinished() > 0 ? 1 : 3;
      require(code == expected, "the exit code is not %s: %s", expected, code);
      require(lacking.isEmpty() || admits, "results are left out without a word: %s", lacking);
    } else if (code == 0) {
      require(lacking.isEmpty(), "exit 0 without all results: %s", lacking);
    } else {
      require(code == 1 && admits, "an error other than missing results: exit %s", code);
      require(mayLack, "exit 1 although every result is within reach: it lacks %s", lacking);
    }
    require(lacking.isEmpty() || mayLack, "results within reach are left out: %s", lacking);
  }

  /** Checks the job log of a coordinator that has delivered every result. */
  void checkJobLog(Delivery log) {
    Set<Integer> lacking = lacking(log, /* showsFailures= */ true, items.inherited);
    require(lacking.isEmpty(), "the job log lacks items: %s", lacking);
    List<Integer> done = log.done();
    // A job log lists every run of an item, and a rollback makes some run twice.
    require(
        items.wereRolledBack || Set.copyOf(done).size() == done.size(),
        "the job log repeats items: %s",
        done);
  }
}
