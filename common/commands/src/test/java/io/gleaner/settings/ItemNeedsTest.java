package io.gleaner.settings;

import static io.gleaner.resources.MemorySize.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.options.HandlerOptions;
import io.gleaner.options.SettingOptions;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ItemNeedsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cpus    | ' 4'        | 4
          cpus    | 4.0         | 4
          cpus    | 5E-01       | 0.5
          memory  | 2 GB        | 2G
          memory  | 1.5Gi       | 1536M
          gpus    | 0           | 0
          gpus    | 0.4         | 0.5
          timeout | 01:30:00    | 90m
          timeout | 2-00:00:01  | 48h1s
          timeout | 1.5 hours   | 90m
          timeout | 1h 30min    | 90m
          timeout | 250ms       | 250ms
          timeout | None        | none
          """)
  void aCellMeansTheSameAsItsConstant(String need, String cell, String constant) {
    assertThat(needs("--item-" + need + "={}").limitsOf(item(cell)))
        .isEqualTo(needs("--item-" + need + "=" + constant).limitsOf(item("")))
        .isEqualTo(settings(List.of("--item-" + need + "=" + cell)).needs().limitsOf(item("")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cpus    | NA     | --item-default cpus=1
          cpus    | 1,5    | is not an amount
          cpus    | 0      | must be more than 0
          cpus    | ' '    | the cell is empty
          memory  | 4000   | write a unit
          memory  | 1,500M | is not an amount of memory
          memory  | 1 500M | is not an amount of memory
          gpus    | 1.5    | must be a whole number
          timeout | 1:30   | is not a duration
          timeout | 90     | is not a duration
          timeout | 1 month | is not a duration
          timeout | 5s     | --warn-signal
          """)
  void aDoubtfulCellIsRefusedWithItsRowAndColumn(String need, String cell, String problem) {
    ItemNeeds needs = needs("--warn-signal=USR1@5s --item-" + need + "={size}");
    WorkItem row = item("{\"size\":\"" + cell + "\"}");

    assertThatThrownBy(() -> needs.limitsOf(row))
        .hasMessageContainingAll("--item-" + need, "{size} in row 7", problem);
    assertThat(needs.of(row)).isEqualTo(Needs.NONE);
  }

  @Test
  void theDefaultStandsForEmptyAndMissingFields() {
    ItemNeeds needs = needs("--item-cpus=2 --item-memory={size}M --item-default=memory=9M");

    assertThat(List.of("{\"SIZE\":5}", "{\"size\":null}", "{\"size\":\"\"}", "{}"))
        .extracting(row -> needs.of(item(row)).size().memoryBytes() / MIB)
        .containsExactly(5L, 9L, 9L, 9L);
    assertThat(needs.of(item("{}")).size().milliCpus()).isEqualTo(2000);
    assertThat(needs.check(new ArrayDeque<>(List.of(item("{\"sise\":5}")))::poll, item -> {}))
        .containsExactly("no item has the column {size}M, so all get memory=9M.");
    assertThat(needs.checkFirst(item("{\"sise\":5}").body()))
        .containsExactly("the first item has no column {size}M, so it gets memory=9M.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"NA", " n/a ", "#N/A", "nan"})
  void aMissingNumberGetsTheDefault(String cell) {
    ItemNeeds needs = needs("--item-memory={}G --item-default=memory=9M");

    assertThat(needs.limitsOf(item(cell)).size().memoryBytes()).isEqualTo(9 * MIB);
  }

  @Test
  void allBadCellsAreReportedTogether() {
    ItemNeeds needs = needs("--columns --item-cpus={1} --item-memory={2}");
    var rows = new ArrayDeque<>(List.of(item("[0,7]"), item("[1,8]")));

    assertThatThrownBy(() ->
            needs.check(rows::poll, row -> GleanerException.refuseIf(rows.isEmpty(), "no weight")))
        .hasMessageContainingAll("4 values cannot be used:", "'0'", "'7'", "'8'", "no weight");
  }

  @Test
  void theCheckEndsAfterTwentyBadCells() {
    assertThatThrownBy(() -> needs("--item-cpus={}").check(() -> item("x"), row -> {}))
        .message()
        .startsWith("More than 20 values")
        .hasLineCount(21);
  }

  @Test
  void onlyAWeightWithAUnitOfTimeIsADuration() {
    ItemNeeds needs = needs("--columns --item-cpus={1} --item-duration={2}");
    Size size = new Size(1000, 0, 0);

    assertThat(needs.of(item("[1,\"5m\"]"))).isEqualTo(new Needs(size, 300_000));
    assertThat(List.of("[1,\"5M\"]", "[1,5]", "[1,\"soon\"]", "[1]"))
        .extracting(row -> needs.of(item(row)))
        .containsOnly(new Needs(size, 0));
  }

  @Test
  void workersGetThePlaceholdersAndTheirSize() {
    HandlerSettings given =
        settings("--item-gpus={gpus} --item-timeout={limit} --item-default=timeout=none")
            .forWorker(new Size(1500, 64 * MIB, 0), new Size(1, 2, 3));

    assertThat(settings(String.join(" ", given.workerOptions()))).isEqualTo(given);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --item-cpus={%}                        | needs a placeholder for a column
          --item-cpus={} --item-default=1        | must give cpus, memory, gpus or timeout
          --item-cpus={} --item-default=cpus=x   | has a wrong value for cpus
          --item-cpus=1 --item-default=cpus=1    | needs a placeholder in --item-cpus
          """)
  void mistakenOptionsAreRefused(String options, String problem) {
    assertThatThrownBy(() -> settings(options)).hasMessageContaining(problem);
  }

  private static ItemNeeds needs(String options) {
    return settings(options).needs();
  }

  private static HandlerSettings settings(String options) {
    return settings(List.of(options.split(" ", -1)));
  }

  private static HandlerSettings settings(List<String> options) {
    HandlerOptions parsed =
        CommandLine.populateCommand(new HandlerOptions(), options.toArray(String[]::new));
    SettingsCheck.run(parsed.values(), List.of(), Naming.FLAG, SettingOptions::refuse);
    return parsed.settings();
  }

  private static WorkItem item(String text) {
    return new WorkItem(6, Bytes.utf8(text));
  }
}
