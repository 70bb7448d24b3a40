package io.gleaner.coordinator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.plan.Decision.Action;
import io.gleaner.coordinator.plan.Decision.State;
import io.gleaner.coordinator.plan.ItemRecord.Standing;
import io.gleaner.coordinator.plan.Policy.Kind;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A row is written as three characters: its key, a cell that the command uses, and one that it does
 * not.
 */
@NullMarked
class PlannerTest {
  private static final FileState NO_FILES =
      new FileState(List.of(), false, OptionalLong.empty(), () -> false);
  private static final long RECORDED = 100;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          unused cells and the order do not matter  | REFRESH       | a1x b1x   | b1y a1y     | KEEP KEEP
          a used cell matters                       | REFRESH       | a1x       | a2x         | RUN
          equal rows stay separate items            | REFRESH       | a1x a1y   | a1z a1z a1z | KEEP KEEP RUN
          a row that returns is still done          | REFRESH       | -a1x a2x  | a1x         | KEEP
          a failed row runs                         | REFRESH       | !a1x      | a1x         | RUN
          a row that never started hides no result  | REFRESH       | -a1x ?a1y | a1y         | KEEP
          an update compares all bytes              | UPDATE        | a1x b1x   | a1y b1x     | RUN KEEP
          a finished key is not redone              | UPDATE_BY_KEY | a1x       | a2y         | KEEP
          rows with one key are told apart          | UPDATE_BY_KEY | !a1x a2x  | a1y a2y     | RUN KEEP
          a second row of a finished key is new     | UPDATE_BY_KEY | a2x       | a1x a2x     | RUN KEEP
          a key that two rows had stands for no row | UPDATE_BY_KEY | !a1x a2x  | a3x         | RUN
          """)
  void itemsAreRecognized(String rule, Kind kind, String before, String now, String actions) {
    List<ItemRecord> records = new ArrayList<>();
    for (String row : before.split(" ", -1)) {
      Standing standing =
          switch (row.charAt(0)) {
            case '!' -> Standing.FAILED;
            case '?' -> Standing.NEVER_STARTED;
            case '-' -> Standing.GONE;
            default -> Standing.DONE;
          };
      records.add(
          new ItemRecord(
              records.size(),
              identity(row.substring(row.length() - 3)),
              standing,
              0,
              name -> 0,
              0));
    }

    Plan plan =
        Planner.plan(
            policy(kind),
            records,
            Stream.of(now.split(" ", -1)).map(PlannerTest::identity).toList(),
            () -> NO_FILES);

    assertThat(plan.positions(any -> true).mapToObj(at -> plan.at(at).action().name()))
        .as(rule)
        .containsExactly(actions.split(" ", -1));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing has changed                | REFRESH | 100 | 100 | 100 | DONE              | KEEP
          an older input counts              | REFRESH | 100 | 99  | 100 | INPUT_CHANGED     | RUN
          a deleted input does not           | REFRESH |     | 100 | 100 | DONE              | KEEP
          no item runs without its input     | REFRESH |     | 99  | 100 | INPUT_CHANGED     | FAIL
          a missing output is made again     | REFRESH | 100 | 100 |     | OUTPUT_MISSING    | RUN
          so is an edited one                | REFRESH | 100 | 100 | 101 | OUTPUT_UNRECORDED | RUN
          an update only notices the changes | UPDATE  | 100 | 100 |     | OUTPUT_MISSING    | KEEP
          """)
  void filesAreJudged(
      String rule,
      Kind kind,
      @Nullable Long first,
      @Nullable Long second,
      @Nullable Long output,
      State state,
      Action action) {
    Identity item = identity("a1x");
    ItemRecord record = new ItemRecord(0, item, Standing.DONE, 0, name -> RECORDED, RECORDED);
    FileState files =
        new FileState(
            List.of(
                new FileState.Input(1, version(first), 0),
                new FileState.Input(2, version(second), 0)),
            true,
            version(output),
            () -> true);

    assertThat(Planner.decide(policy(kind), record, item, files))
        .as(rule)
        .isEqualTo(new Decision(state, action, first == null));
  }

  @Test
  void aLongListIsRecognizedInAnotherOrder() {
    List<Identity> list =
        new ArrayList<>(
            IntStream.range(0, 20_000).mapToObj(row -> identity("a1" + row / 2)).toList());
    List<ItemRecord> records =
        IntStream.range(0, list.size())
            .mapToObj(at -> new ItemRecord(at, list.get(at), Standing.DONE, 0, name -> 0, 0))
            .toList();
    Collections.shuffle(list, new Random(1));

    Plan plan = Planner.plan(policy(Kind.UPDATE), records, list, () -> NO_FILES);

    assertThat(
            plan.positions(Decision::keeps)
                .map(plan::recordOf)
                .distinct()
                .mapToObj(at -> records.get(at).identity())
                .toList())
        .isEqualTo(list);
  }

  private static Policy policy(Kind kind) {
    return new Policy(kind, kind == Kind.REFRESH, false, position -> false);
  }

  private static OptionalLong version(@Nullable Long version) {
    return version == null ? OptionalLong.empty() : OptionalLong.of(version);
  }

  private static Identity identity(String row) {
    return new Identity(
        Fingerprint.of(Bytes.utf8(row)),
        Fingerprint.of(Bytes.utf8(row.substring(0, 2))),
        Fingerprint.of(Bytes.utf8(row.substring(0, 1))));
  }
}
