package io.gleaner.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.measure.Spread;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BenchmarkReportTest {
  private static final Goal HALF = new Goal(Column.RATE, Goal.Kind.RATIO_AT_LEAST, 0.5);

  private static Entry entry(String name, List<Goal> goals, double... rates) {
    List<Sample> samples =
        Arrays.stream(rates).mapToObj(rate -> Sample.of(Column.RATE, rate)).toList();
    return new Entry(name, goals, samples, null);
  }

  private static Entry absent(String name, List<Goal> goals, String why) {
    return new Entry(name, goals, List.of(), why);
  }

  private static Race race(Entry... entries) {
    return new Race(Measure.DRAIN, List.of(entries));
  }

  private static String report(Race race) {
    return BenchmarkReport.of(List.of("Date: today"), List.of(race));
  }

  @Test
  void aRatioIsOfThePairsThatRanOneAfterTheOther() {
    Race race = race(entry("Gleaner", List.of(), 10, 40), entry("peer", List.of(), 20, 20));
    assertThat(race.ratio(race.entries().get(1), Column.RATE)).contains(new Spread(0.5, 1.25, 2));
  }

  @Test
  void aRepetitionThatFailedHasNoPair() {
    Race race = race(entry("Gleaner", List.of(), 10), entry("peer", List.of(), 20, 1));
    assertThat(race.ratio(race.entries().get(1), Column.RATE)).contains(new Spread(0.5, 0.5, 0.5));
  }

  @Test
  void aRangeIsShownOnlyWhereRepetitionsDiffer() {
    Race race = race(entry("Gleaner", List.of(), 10, 40), entry("peer", List.of(HALF), 20, 20.1));
    assertThat(report(race))
        .contains("| Gleaner | 25 (10–40) |")
        .contains("| peer | 20 | 1.25 (0.50–1.99), goal ≥ 0.5 |");
  }

  @Test
  void curvesHaveATitleOfTheirOwn() {
    Entry gleaner = entry("Gleaner", List.of(), 10);
    assertThat(report(race(gleaner))).startsWith("# Benchmarks\n");
    assertThat(report(new Race(Measure.ITEMS, List.of(gleaner)))).startsWith("# Curves\n");
  }

  @Test
  void aGoalIsReachedOrNot() {
    Entry gleaner = entry("Gleaner", List.of(), 10);
    assertThat(report(race(gleaner, entry("peer", List.of(HALF), 20))))
        .contains("| peer | 20 | 0.50, goal ≥ 0.5 |");
    assertThat(report(race(gleaner, entry("peer", List.of(HALF), 21))))
        .contains("| 0.48, **goal ≥ 0.5** |");
  }

  @Test
  void nobodyKnowsOfAGoalWhosePeerIsAbsent() {
    Entry gleaner = entry("Gleaner", List.of(), 10);
    Race race = race(gleaner, absent("peer", List.of(HALF), "skipped: peer is not there"));
    assertThat(report(race))
        .contains("| peer (skipped: peer is not there) |  | goal ≥ 0.5: not measured |");
  }

  @Test
  void nobodyKnowsOfAGoalWhenGleanerItselfIsAbsent() {
    Race race =
        race(absent("Gleaner", List.of(), "failed: broken"), entry("peer", List.of(HALF), 2));
    assertThat(report(race))
        .contains("| Gleaner (failed: broken) |")
        .contains("| goal ≥ 0.5: not measured |");
  }

  @Test
  void gleanersProcessorTimeIsSharedOut() {
    Sample sample =
        new Sample(Map.of(Column.CPU, 40.0, Column.CPU_BROKER, 10.0, Column.CPU_LEDGER, 20.0));
    assertThat(report(race(new Entry("Gleaner", List.of(), List.of(sample), null))))
        .contains(
            "Share of the first row's CPU time: broker 25%, Redis 50%. Redis would saturate at 50,000 items/s.")
        .contains("|  | CPU µs/item |\n");
  }

  @Test
  void tablesStandApartFromTheTextBeforeThem() {
    assertThat(report(race(entry("Gleaner", List.of(), 10))))
        .contains("\n\n- Date: today\n")
        .contains("\n\n|  | items/s |\n|---|---|\n")
        .endsWith("|\n");
  }

  @Test
  void aSectionIsReplacedAndTheOthersAreKept() {
    Race fill = new Race(Measure.FILL, List.of(entry("Gleaner", List.of(), 11)));
    Race idle = new Race(Measure.IDLE, List.of(entry("Gleaner", List.of(), 33)));
    String page =
        BenchmarkReport.of(
            List.of("old"), List.of(fill, race(entry("Gleaner", List.of(), 22)), idle));

    assertThat(
            BenchmarkReport.withSection(
                page, List.of("new"), race(entry("Gleaner", List.of(), 44))))
        .isEqualTo(page.replace("| 22 |\n", "| 44 |\n\n- new\n"));
  }

  @Test
  void newSectionsAreAddedInTheOrderOfTheMeasures() {
    String page = "";
    for (Measure measure : List.of(Measure.DRAIN, Measure.SSH, Measure.WHOLE, Measure.OUTPUT)) {
      page =
          BenchmarkReport.withSection(
              page, List.of(), new Race(measure, List.of(entry("Gleaner", List.of(), 1))));
    }

    assertThat(page.lines().filter(line -> line.startsWith("#")))
        .containsExactly(
            "# Benchmarks", "## Whole runs", "## Drain", "## Large output", "## SSH hosts");
  }

  @Test
  void aWholeRunIsComparedWithGleanerOnTheSameWork() {
    List<Entry> entries =
        List.of(
            timed("a", "Gleaner", Column.SECONDS, 2),
            timed("a", "peer", Column.SECONDS, 4, HALF),
            timed("b", "Gleaner", Column.SECONDS, 10),
            timed("b", "peer", Column.SECONDS, 4, HALF),
            timed("b", "other", Column.SECONDS, 1),
            timed("b", "slow", Column.STOPPED_AFTER, 60, HALF));

    assertThat(report(new Race(Measure.WHOLE, entries)).lines())
        .endsWith(
            "| a | peer | 2.00 | 4.00 | 2.00 | ≥ 0.5 |",
            "| b | peer | 10.00 | 4.00 | 0.40 | **≥ 0.5: missed** |",
            "| b | other | 10.00 | 1.00 | 0.10 | none |",
            "| b | slow | 10.00 | > 60 | > 6.00 | ≥ 0.5 |");
  }

  private static Entry timed(
      String work, String name, Column column, double seconds, Goal... goals) {
    Sample sample = Sample.of(Column.RATE, 1 / seconds).and(column, seconds);
    return new Entry(name, List.of(goals), List.of(sample), null, work);
  }
}
