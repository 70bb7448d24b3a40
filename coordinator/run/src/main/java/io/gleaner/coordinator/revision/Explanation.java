package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.Planner;
import io.gleaner.coordinator.plan.Policy;
import io.gleaner.item.Bytes;
import io.gleaner.item.OneLine;
import io.gleaner.item.WorkItem;
import java.util.Objects;
import java.util.function.Supplier;

/** Names the cell or the file that has put an item out of date. */
record Explanation(Work work, FileSurvey survey, Policy policy) {
  static final String NO_RESULT = "it has no result yet";
  private static final int MAX_NAME_LENGTH = 300;

  String name(WorkItem item) {
    return work.names().describe(item.index(), item.body());
  }

  /**
   * Returns a clause that explains a state. {@code before} supplies the item as it was recorded.
   */
  String of(Decision.State state, WorkItem item, ItemRecord record, Supplier<Bytes> before) {
    String output = "its output " + output(item);
    return switch (state) {
      case NEW -> NO_RESULT;
      case FAILED -> "it failed before";
      case DONE -> "it is up to date";
      case REDO -> "it is to be redone";
      case CELL_CHANGED ->
          work.cells()
              .changedColumn(before.get(), item.body())
              .map(column -> "its column " + OneLine.of(column, MAX_NAME_LENGTH) + " has changed")
              .orElse("it has changed");
      case INPUT_CHANGED ->
          survey
              .findInput(
                  item, input -> Planner.hasChanged(policy, record, input, survey.stateOf(item)))
              .map(name -> "its input " + shown(name) + " has changed")
              .orElse(output + " is older than an input");
      case OUTPUT_MISSING -> output + " is missing";
      case OUTPUT_UNRECORDED -> output + " was edited, or was not written by this Job";
      case OUTPUT_OVERWRITTEN -> output + " was last written by another item";
      case RESULT_LOST -> "its stored result is missing";
    };
  }

  String output(WorkItem item) {
    return shown(Objects.requireNonNullElse(work.files().output(item), Bytes.EMPTY));
  }

  /** Returns a clause that names an input which cannot be seen. */
  String missingInput(WorkItem item) {
    return isMissing(
        survey.findInput(item, input -> input.version().isEmpty()).orElse(Bytes.EMPTY));
  }

  static String isMissing(Bytes input) {
    return "its input " + shown(input) + " is missing, or the run cannot read it";
  }

  static String shown(Bytes path) {
    return OneLine.of(path.text(), MAX_NAME_LENGTH);
  }
}
