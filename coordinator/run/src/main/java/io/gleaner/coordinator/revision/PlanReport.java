package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.Decision.Action;
import io.gleaner.coordinator.plan.Decision.State;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.plan.Policy;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.item.WorkItem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Puts a {@link Revision} into words. */
public final class PlanReport {
  private static final Map<State, String> REASONS =
      Map.of(
          State.CELL_CHANGED, "edited cell",
          State.INPUT_CHANGED, "modified input",
          State.OUTPUT_MISSING, "missing output",
          State.OUTPUT_UNRECORDED, "output edited or written by something else",
          State.OUTPUT_OVERWRITTEN, "output overwritten by another item",
          State.RESULT_LOST, "missing result");

  private final Revision revision;
  private final Plan plan;
  private final Explanation explanation;

  /** Creates a report, which can be read while the revision's log and list are open. */
  public PlanReport(Revision revision) {
    this.revision = revision;
    this.plan = revision.plan;
    this.explanation = new Explanation(revision.work, revision.survey, revision.policy);
  }

  /**
   * Returns the plan in one line, followed by notices about the results that are kept.
   *
   * @param interrupted whether the previous list has items without a result, which are not new
   */
  public List<String> sentences(boolean interrupted, FrontEnd frontEnd) {
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "Job %s: %s"
            .formatted(
                revision.log.job(),
                revision.policy.kind() == Policy.Kind.REFRESH
                    ? ofRefresh(interrupted)
                    : ofUpdate(interrupted, frontEnd)));

    KeptResults kept = new KeptResults(explanation);
    plan.positions(it -> it.keeps() && (it.lacksInput() || it.state() != State.DONE))
        .forEach(at -> kept.add(plan.at(at), () -> revision.list.item(at), this::reason));
    sentences.addAll(kept.notices(frontEnd));
    int[] blank =
        plan.positions(Decision::keeps)
            .filter(at ->
                revision.stamps.has(
                    revision.records.logIndexOf(plan.recordOf(at)), StampJournal.WITHOUT_RESULT))
            .toArray();
    if (blank.length > 0 && revision.policy.kind() == Policy.Kind.REFRESH) {
      sentences.add(
          "there is no stored output for %s that an earlier version of Gleaner may have skipped or did not record, such as %s. To run that item, %s; to run all items, %s."
              .formatted(
                  Texts.count(blank.length, "item"),
                  explanation.name(revision.list.item(blank[0])),
                  frontEnd.word(Remedy.redoItems(blank[0])),
                  frontEnd.word(Remedy.REDO_ALL)));
    }
    return sentences;
  }

  private String ofRefresh(boolean interrupted) {
    List<String> parts = new ArrayList<>();
    add(parts, count(State.NEW), interrupted ? "new or unfinished" : "new");
    add(parts, count(State.FAILED), "failed before");
    addChanged(parts);
    add(parts, count(State.REDO), "to redo");
    parts.add(Texts.number(count(State.DONE)) + " up to date");
    add(parts, plan.departed(), "gone from the list");
    return String.join(", ", parts) + ".";
  }

  /** Adds the number of changed items, with the most common reason. */
  private void addChanged(List<String> parts) {
    Map<State, Long> counts = new EnumMap<>(State.class);
    plan.positions(it -> REASONS.containsKey(it.state()))
        .forEach(at -> counts.merge(plan.at(at).state(), 1L, Long::sum));
    if (!counts.isEmpty()) {
      State most = Collections.max(counts.keySet(), Comparator.comparing(counts::get));
      add(
          parts,
          counts.values().stream().mapToLong(Long::longValue).sum(),
          "changed (%s%s)".formatted(counts.size() > 1 ? "most often: " : "", REASONS.get(most)));
    }
  }

  private String ofUpdate(boolean interrupted, FrontEnd frontEnd) {
    long done = plan.count(Decision::keeps);
    long redone = plan.count(it -> !it.keeps() && it.state().isOutOfDate());
    String fresh = interrupted ? "left" : "new";
    List<String> parts = new ArrayList<>();
    parts.add(Texts.count(done, "item") + (done == 1 ? " was" : " were") + " done before");
    if (done == plan.size()) {
      parts.add("nothing is " + fresh);
    }
    addWithVerb(parts, count(State.NEW), fresh);
    addWithVerb(parts, count(State.FAILED), "tried again after a failure");
    addWithVerb(parts, redone, "redone for --when-newer");
    addWithVerb(parts, plan.departed(), "gone from the list");
    return String.join(", ", parts)
        + "."
        + ofReturned()
        + (redone > 0 && done > 0 && !revision.work.isNumbered()
            ? " Redone items get new numbers, and come last in tables and in gleaner results -k"
                + (frontEnd == FrontEnd.RUN ? "; --refresh keeps the order of the list." : ".")
            : "");
  }

  /**
   * Returns a sentence about the items that have returned to the list, or an empty string. A row
   * that has changed back to an earlier value is such an item, and the user may expect it to run.
   */
  private String ofReturned() {
    return switch (plan.returned()) {
      case 0 -> "";
      case 1 -> " 1 item has returned to the list, and is not run again.";
      default ->
          " %s items have returned to the list, and are not run again."
              .formatted(Texts.number(plan.returned()));
    };
  }

  private long count(State state) {
    return plan.count(it -> it.state() == state);
  }

  private static void addWithVerb(List<String> parts, long count, String what) {
    add(parts, count, (count == 1 ? "is " : "are ") + what);
  }

  private static void add(List<String> parts, long count, String what) {
    if (count > 0) {
      parts.add(Texts.number(count) + " " + what);
    }
  }

  /** Says what would become of an item that is not kept, and why. */
  public String forecast(WorkItem item) {
    Action action = plan.at((int) item.index()).action();
    return explanation.name(item)
        + (action == Action.FAIL
            ? " would fail: " + explanation.missingInput(item)
            : " would run: " + reason(item))
        + ".";
  }

  private String reason(WorkItem item) {
    FileChange undeclared = revision.undeclaredChanges.get((int) item.index());
    if (undeclared != null) {
      return undeclared.clause();
    }
    int record = plan.recordOf((int) item.index());
    return record == Plan.NONE
        ? Explanation.NO_RESULT
        : explanation.of(
            plan.at((int) item.index()).state(),
            item,
            revision.records.get(record),
            () -> revision.records.resultOf(record).item());
  }
}
