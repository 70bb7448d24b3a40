package io.gleaner.coordinator.plan;

import io.gleaner.coordinator.plan.Decision.Action;
import io.gleaner.coordinator.plan.Decision.State;
import io.gleaner.coordinator.plan.ItemRecord.Standing;
import io.gleaner.item.Fingerprint;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The one place that decides whether an item must run again.
 *
 * <p>A refresh knows an item by the cells that its command uses. That is the whole row, with the
 * order of its columns, for a command with {@code {}} or without a placeholder, for {@code
 * --stdin}, and for stream and Java handlers. A newly declared input has no record, so its
 * modification time decides. An item whose declared input is gone keeps its result, and fails
 * without starting if it has to run.
 *
 * <p>An update knows an item by its bytes, so a line that occurs more often than before runs once
 * for each extra copy. With a key, rows that share it are told apart by their used cells, and rows
 * with an empty key by their bytes.
 *
 * <p>With {@code --when-newer} and no refresh, an input folder is as new as its newest entry, and
 * an output folder is as old as its oldest file. A finished item whose output is missing or older
 * than an input runs again. A skipped item has an empty result, so a later refresh runs it.
 */
public final class Planner {
  private Planner() {}

  /**
   * Compares a list with the records of a Job.
   *
   * @param records the records, oldest first
   * @param files supplies the state of each item's files, in the order of the list
   */
  public static Plan plan(
      Policy policy, List<ItemRecord> records, List<Identity> list, Supplier<FileState> files) {
    Matching matching = new Matching(records, list);
    // An update may have left two records of the same work, of which only one has the output.
    matching.pairLast(
        record -> policy.kind() == Policy.Kind.REFRESH && lacksOutput(record),
        () -> recognize(policy, matching));
    BitSet used = matching.pairedRecords();
    if (policy.kind() == Policy.Kind.REFRESH) {
      // A row that was edited is other work, and this only finds the reason to give for running it.
      matching.pair(Standing.DONE, Identity::name);
    }

    int[] paired = matching.recordsByPosition();
    List<Decision> decisions = new ArrayList<>(list.size());
    Map<Decision, Decision> shared = new HashMap<>();
    int returned = 0;
    for (int position = 0; position < paired.length; position++) {
      int record = paired[position];
      FileState now = files.get();
      Decision decision;
      if (record == Plan.NONE) {
        decision = toRun(policy, State.NEW, now);
      } else if (!used.get(record)) {
        decision = toRun(policy, State.CELL_CHANGED, now);
      } else if (policy.redo().test(position) && !records.get(record).standing().isFailure()) {
        decision = toRun(policy, State.REDO, now);
      } else {
        ItemRecord known = records.get(record);
        decision = decide(policy, known, list.get(position), now);
        if (decision.keeps() && known.standing() == Standing.GONE) {
          returned++;
        }
      }
      decisions.add(shared.computeIfAbsent(decision, first -> first));
    }
    return new Plan(decisions, paired, used, matching.unpaired(Standing.DONE), returned);
  }

  /**
   * Returns a refresh's plan in which further items run.
   *
   * @param reasons gives the state of a kept item whose undeclared files differ, by its position
   */
  public static Plan runAgain(Plan plan, IntFunction<Optional<State>> reasons) {
    return plan.with((position, kept) ->
        reasons
            .apply(position)
            .map(state ->
                new Decision(
                    state, kept.lacksInput() ? Action.FAIL : Action.RUN, kept.lacksInput()))
            .orElse(kept));
  }

  private static boolean lacksOutput(ItemRecord record) {
    return record.output() == ItemRecord.NOT_WRITTEN || record.output() == ItemRecord.OVERWRITTEN;
  }

  private static void recognize(Policy policy, Matching matching) {
    matching.pairUnmoved();
    for (Standing standing : Standing.values()) {
      matching.pair(standing, Identity::whole);
      if (policy.kind() == Policy.Kind.REFRESH) {
        matching.pair(standing, Identity::cells);
      }
    }
    if (policy.kind() == Policy.Kind.UPDATE_BY_KEY) {
      for (Standing standing : Standing.values()) {
        matching.pair(
            standing,
            item -> Fingerprint.add(Fingerprint.add(Fingerprint.EMPTY, item.name()), item.cells()));
      }
      matching.pairUniqueNames(EnumSet.complementOf(EnumSet.of(Standing.GONE)));
      matching.pairUniqueNames(EnumSet.allOf(Standing.class));
    }
  }

  /** Decides about an item whose record is known. */
  public static Decision decide(Policy policy, ItemRecord record, Identity item, FileState files) {
    if (record.standing().isFailure()) {
      return toRun(policy, State.FAILED, files);
    }
    State state = compare(policy, record, item, files);
    boolean runs =
        policy.kind() == Policy.Kind.REFRESH
            ? state != State.DONE
            : policy.comparesTimes() && !files.outputIsNewer().getAsBoolean();
    return runs
        ? toRun(policy, state == State.DONE ? State.INPUT_CHANGED : state, files)
        : new Decision(state, Action.KEEP, files.lacksInput());
  }

  private static State compare(Policy policy, ItemRecord record, Identity item, FileState files) {
    if (record.identity().cells() != item.cells()) {
      return State.CELL_CHANGED;
    }
    if (files.wantsOutput() && files.output().isEmpty()) {
      return State.OUTPUT_MISSING;
    }
    for (FileState.Input input : files.inputs()) {
      if (hasChanged(policy, record, input, files)) {
        return State.INPUT_CHANGED;
      }
    }
    long written = record.output();
    if (written == ItemRecord.RESULT_LOST) {
      return State.RESULT_LOST;
    }
    if (!files.wantsOutput()
        || written == ItemRecord.UNKNOWN
        || written == files.output().orElseThrow()) {
      return State.DONE;
    }
    return written == ItemRecord.OVERWRITTEN ? State.OUTPUT_OVERWRITTEN : State.OUTPUT_UNRECORDED;
  }

  /**
   * Returns whether an input differs from the one that a result was made from. One that is gone
   * does not, and neither does one that the item has replaced with its output.
   */
  public static boolean hasChanged(
      Policy policy, ItemRecord record, FileState.Input input, FileState files) {
    if (input.version().isEmpty() || input.isOutputWith(record.output())) {
      return false;
    }
    long recorded = record.inputs().applyAsLong(input.name());
    if (recorded != ItemRecord.UNKNOWN) {
      return recorded != input.version().getAsLong();
    }
    return policy.comparesTimes()
        ? !files.outputIsNewer().getAsBoolean()
        : record.startedAt() > 0 && input.modifiedAt() > record.startedAt();
  }

  private static Decision toRun(Policy policy, State state, FileState files) {
    if (files.lacksInput()) {
      boolean fails = policy.strict() || state.isOutOfDate() || files.output().isPresent();
      return new Decision(state, fails ? Action.FAIL : Action.RUN, true);
    }
    boolean skipped =
        !policy.strict() && policy.comparesTimes() && files.outputIsNewer().getAsBoolean();
    return new Decision(state, skipped ? Action.SKIP : Action.RUN, false);
  }
}
