package io.gleaner.coordinator.results.collect;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.terminal.Texts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The results that a command lacks, as a {@link ResultCheck} has found them. The indexes are those
 * of the ledger.
 *
 * @param log the command's own log
 * @param lost the items whose results have left the ledger
 * @param failed the dead letters, whether or not their results are missing
 * @param waiting the items whose results only a collector can fetch from the ledger
 * @param lacksEarlier whether results of earlier versions of the list are missing
 * @param places where the Job's results have been collected
 */
public record ResultGap(
    JobName job,
    Path log,
    BitSet lost,
    BitSet failed,
    BitSet waiting,
    boolean lacksEarlier,
    List<ResultPlace> places,
    Excuse excuse) {
  private static final int MAX_RANGES_SHOWN = 10;
  private static final int MAX_PLACES_SHOWN = 3;

  /** Why a notice is enough, although results are missing. */
  public enum Excuse {
    NONE,
    /** Release c732534 has delivered them, and kept no copy. */
    FIRST_RELEASE,
    /** Only standard output is delivered, and they have none. */
    EMPTY,
    /** They are in the log of an earlier coordinator's pod, as the others are in this pod's. */
    IN_POD_LOG
  }

  public boolean isEmpty() {
    return lost.isEmpty() && waiting.isEmpty() && !lacksEarlier;
  }

  /** Returns whether the command must not exit 0. */
  public boolean isError() {
    return !isEmpty() && excuse == Excuse.NONE;
  }

  /** Returns the done items whose results are lost, and which a refresh would have to run again. */
  public BitSet lostSuccesses() {
    BitSet done = (BitSet) lost.clone();
    done.andNot(failed);
    return done;
  }

  /** Returns sentences that say which results are missing, where they are, and how to get them. */
  public String describe() {
    if (excuse == Excuse.FIRST_RELEASE) {
      return "not shown: %s that an older version of Gleaner delivered without keeping a copy."
          .formatted(Texts.count(lost.cardinality(), "result"));
    }
    List<String> sentences = new ArrayList<>();
    if (!lost.isEmpty()) {
      sentences.add(count(lost) + " missing here: " + numbers(lost) + ".");
    }
    if (lacksEarlier) {
      sentences.add(
          "Results from earlier versions of the list of job %s are missing here.".formatted(job));
    }
    if (!sentences.isEmpty()) {
      sentences.add(whereabouts());
    }
    if (!waiting.isEmpty()) {
      sentences.add(
          "%s missing, because only a collector can fetch them with their files: %s. They wait in the ledger until the Job's run or coordinator continues. To collect them here instead, run gleaner results %s --take-over."
              .formatted(count(waiting), numbers(waiting), job));
    }
    return String.join(" ", sentences);
  }

  /** Returns {@link #describe()}, and for lost results how to make them again. */
  public String describeWithRedo() {
    return isError() && (!lost.isEmpty() || lacksEarlier)
        ? describe() + " To run those items again, use gleaner run with --refresh --redo missing."
        : describe();
  }

  private String count(BitSet items) {
    int count = items.cardinality();
    return "%s of job %s %s"
        .formatted(Texts.count(count, "result"), job, count == 1 ? "is" : "are");
  }

  private String whereabouts() {
    List<ResultPlace> others = places.stream().filter(place -> !place.isAt(log)).toList();
    String named =
        others.stream()
            .skip(Math.max(0, others.size() - MAX_PLACES_SHOWN))
            .map(ResultPlace::describe)
            .collect(Collectors.joining(", and in "));
    if (excuse == Excuse.IN_POD_LOG) {
      return "An earlier coordinator has printed them to its pod's log, on %s."
          .formatted(others.stream().map(ResultPlace::host).collect(Collectors.joining(", ")));
    }
    if (excuse == Excuse.EMPTY) {
      return "None of them has any standard output."
          + (others.isEmpty() ? "" : " They were collected in " + named + ".");
    }
    if (!others.isEmpty()) {
      return "They were collected in %s. Run this command where it can read that file, or name the file with --results if it has been moved."
          .formatted(named);
    }
    return places.isEmpty()
        ? "They were collected on another machine or into another file, or %s has lost them. Run this command on that machine, or name that file with --results."
            .formatted(log)
        : "They were collected in %s, which has since been damaged, moved or deleted. Restore it, or name a copy with --results."
            .formatted(log);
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
