package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.notation.JobName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The results that a command lacks, as a {@link ResultCheck} has found them. The indexes are those
 * of the log, which a table of results shows too.
 *
 * @param log the command's own log
 * @param lost the items whose results are not in the ledger
 * @param forgotten those of them that are done and have no line, so that a refresh would take them
 *     for new
 * @param lacksLargeOutputs whether some have a line, but not the file with their output
 * @param waiting the items whose results only a collector can fetch from the ledger
 * @param places where the Job's results have been collected
 */
public record ResultGap(
    JobName job,
    Path log,
    BitSet lost,
    BitSet forgotten,
    boolean lacksLargeOutputs,
    BitSet waiting,
    List<ResultPlace> places,
    Excuse excuse) {
  private static final int MAX_RANGES_SHOWN = 10;
  private static final int MAX_PLACES_SHOWN = 3;

  /** Why a notice is enough, although results are missing. */
  public enum Excuse {
    NONE,
    /** Release 0.1.0-SNAPSHOT (2026-11-28) has delivered them, and kept no copy. */
    FIRST_RELEASE,
    /** Only standard output is delivered, and they have none. */
    EMPTY,
    /** An earlier coordinator has printed them to a pod's log, or to the same file. */
    PRINTED
  }

  /** How lost results can be made again, which depends on how the Job was started. */
  public enum Recovery {
    REDO,
    APPLY_AGAIN,
    DELETE_IN_PYTHON
  }

  public boolean isEmpty() {
    return lost.isEmpty() && waiting.isEmpty();
  }

  /** Returns whether the command must not exit 0. */
  public boolean isError() {
    return !isEmpty() && excuse == Excuse.NONE;
  }

  /** Returns sentences that say which results are missing, where they are, and how to get them. */
  public String describe() {
    return describe(/* hasOptions= */ true);
  }

  private String describe(boolean hasOptions) {
    if (excuse == Excuse.FIRST_RELEASE) {
      return "not shown: %s that an older version of Gleaner delivered without keeping a copy."
          .formatted(Texts.count(lost.cardinality(), "result"));
    }
    List<String> sentences = new ArrayList<>();
    if (!lost.isEmpty()) {
      sentences.add(count(lost) + " missing here: " + numbers(lost) + ".");
      sentences.add(whereabouts(hasOptions));
    }
    if (!waiting.isEmpty()) {
      sentences.add(
          "%s missing, because their output files or large outputs have not been collected yet: %s. They wait in the ledger until the Job's run or coordinator continues. To collect them here instead, run gleaner results %s --take-over."
              .formatted(count(waiting), numbers(waiting), job));
    }
    return String.join(" ", sentences);
  }

  /** Returns {@link #describe()}, and for lost results how to make them again. */
  public String describeWith(Recovery recovery, FrontEnd frontEnd) {
    String description = describe(/* hasOptions= */ recovery != Recovery.DELETE_IN_PYTHON);
    if (!isError() || lost.isEmpty()) {
      return description;
    }
    return description
        + switch (recovery) {
          case REDO ->
              " To run those items again, %s.".formatted(frontEnd.word(Remedy.REDO_MISSING));
          case APPLY_AGAIN -> " To run all items again, delete the Job and apply it again.";
          case DELETE_IN_PYTHON ->
              " To compute all results again, call gleaner.delete(\"%s\") first.".formatted(job);
        };
  }

  private String count(BitSet items) {
    int count = items.cardinality();
    return "%s of job %s %s"
        .formatted(Texts.count(count, "result"), job, count == 1 ? "is" : "are");
  }

  private String whereabouts(boolean hasOptions) {
    List<ResultPlace> others = places.stream().filter(place -> !place.isAt(log)).toList();
    if (excuse == Excuse.PRINTED) {
      return "An earlier coordinator has printed them, on %s."
          .formatted(list(others, ResultPlace::host));
    }
    if (excuse == Excuse.EMPTY) {
      return "None of them has any standard output."
          + (others.isEmpty()
              ? ""
              : " Any files that workers sent for them are in %s."
                  .formatted(list(others, it -> it.workingFolder() + " on " + it.host())));
    }
    if (lacksLargeOutputs) {
      return "Their large outputs are gone from %s. If that folder has been moved, move it back."
          .formatted(OutputFolder.beside(log).path());
    }
    // A file that was read here and has the place's path is most likely that place.
    boolean hasOwn = places.size() > others.size();
    List<ResultPlace> unseen =
        others.stream()
            .filter(place -> place.log().toFile().length() == 0 || (hasOwn && place.hasPathOf(log)))
            .toList();
    if (!unseen.isEmpty()) {
      return "They were collected in %s. Run this command where it can read that file%s."
          .formatted(
              list(unseen, ResultPlace::describe),
              hasOptions ? ", or name the file with --results if it has been moved" : "");
    }
    return places.isEmpty()
        ? "They were collected on another machine or into another file, or %s has lost them. Run this command on that machine%s."
            .formatted(log, hasOptions ? ", or name that file with --results" : "")
        : "They were collected in %s, which does not have them now. If it was damaged, moved or deleted, restore it%s."
            .formatted(
                list(places, ResultPlace::describe),
                hasOptions ? ", or name a copy with --results" : "");
  }

  private static String list(List<ResultPlace> places, Function<ResultPlace, String> name) {
    return places.stream()
        .skip(Math.max(0, places.size() - MAX_PLACES_SHOWN))
        .map(name)
        .distinct()
        .collect(Collectors.joining(" and "));
  }

  /** Returns a phrase such as "items 1-4, 7". */
  private static String numbers(BitSet indexes) {
    List<String> ranges = new ArrayList<>();
    int from = indexes.nextSetBit(0);
    while (from >= 0 && ranges.size() < MAX_RANGES_SHOWN) {
      int to = indexes.nextClearBit(from);
      ranges.add(to == from + 1 ? String.valueOf(to) : (from + 1) + "-" + to);
      from = indexes.nextSetBit(to);
    }
    return (indexes.cardinality() == 1 ? "item " : "items ")
        + String.join(", ", ranges)
        + (from >= 0 ? " and others" : "");
  }
}
