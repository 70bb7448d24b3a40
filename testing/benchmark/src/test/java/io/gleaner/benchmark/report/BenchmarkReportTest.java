package io.gleaner.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Timing;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchmarkReportTest {
  @Test
  void aRatioIsTakenForEachPairOfRuns() {
    assertThat(report(ran("Gleaner", 10, 40), ran("peer", 20, 20)))
        .contains("| work | peer | 25.00 (10.00–40.00) | 20.00 | 1.25 (0.50–2.00) |");
  }

  @Test
  void aPeerThatRanOnceIsPairedWithTheFirstRun() {
    assertThat(report(ran("Gleaner", 10, 40), ran("peer", 20))).contains("| 20.00 | 2.00 |");
  }

  @Test
  void aPeerThatWasStoppedHasOnlyLowerBounds() {
    Entry slow = new Entry("slow", List.of(new Timing(60, /* stopped= */ true)), null);
    assertThat(report(ran("Gleaner", 10), slow)).contains("| slow | 10.00 | > 60.00 | > 6.00 |");
  }

  @Test
  void aProgramThatDidNotRunHasItsReasonAndNoRatio() {
    Entry skipped = new Entry("peer", List.of(), "skipped: peer is not installed");
    Entry failed = new Entry("Gleaner", List.of(), "failed: broken");

    assertThat(report(ran("Gleaner", 10), skipped))
        .contains("| peer | 10.00 | skipped: peer is not installed |  |");
    assertThat(report(failed, ran("peer", 2))).contains("| peer | failed: broken | 2.00 |  |");
  }

  @Test
  void aWorkloadWithoutPeersHasOneRow() {
    assertThat(report(ran("Gleaner", 0.015)))
        .contains("| work |  | 0.015 |  |  |\n\n[Machine 1](#machines), a fact.\n");
  }

  @Test
  void gleanersTimeIsShownOnceForAllPeers() {
    assertThat(report(ran("Gleaner", 10), ran("one", 20), ran("two", 30)))
        .contains("| work | one | 10.00 | 20.00 | 2.00 |\n|  | two |  | 30.00 | 3.00 |");
  }

  @Test
  void aMachineIsListedOnceForAsLongAsASectionUsesIt() {
    String page = measuredOn("old", "", Measure.WHOLE);
    page = measuredOn("old", page, Measure.RUN);
    page = measuredOn("new", page, Measure.WHOLE);

    assertThat(page).endsWith("|---|---|\n| 1 | old |\n| 2 | new |\n");
    assertThat(measuredOn("new", page, Measure.RUN)).endsWith("|---|---|\n| 2 | new |\n");
  }

  @Test
  void aSectionIsReplacedAndTheRestOfThePageIsKept() {
    String page = "# My title\n";
    page = withSection(page, Measure.WHOLE, ran("Gleaner", 11));
    page = withSection(page, Measure.OUTPUT, ran("Gleaner", 22));
    page = withSection(page, Measure.SSH, ran("Gleaner", 33));

    assertThat(withSection(page, Measure.OUTPUT, ran("Gleaner", 44)))
        .startsWith("# My title\n")
        .isEqualTo(page.replace("22.00", "44.00"));
  }

  @Test
  void newSectionsAreAddedInTheOrderOfTheMeasures() {
    String page = "";
    for (Measure measure : List.of(Measure.RUN, Measure.SSH, Measure.WHOLE, Measure.OUTPUT)) {
      page = withSection(page, measure, ran("Gleaner", 1));
    }

    assertThat(page.lines().filter(line -> line.startsWith("#")))
        .containsExactly(
            "# Benchmarks",
            "## Whole runs",
            "## A short run",
            "## Large output",
            "## SSH hosts",
            "## Machines");
  }

  private static Entry ran(String name, double... seconds) {
    List<Timing> timings =
        Arrays.stream(seconds).mapToObj(each -> new Timing(each, /* stopped= */ false)).toList();
    return new Entry(name, timings, null);
  }

  private static String report(Entry... entries) {
    return withSection("", Measure.WHOLE, entries);
  }

  private static String withSection(String page, Measure measure, Entry... entries) {
    List<Race> races = List.of(new Race("work", List.of(entries)));
    return BenchmarkReport.withSection(
        page, measure, BenchmarkReport.table(measure, races), factsOf("a machine"));
  }

  private static String measuredOn(String machine, String page, Measure measure) {
    return BenchmarkReport.withSection(page, measure, "a table", factsOf(machine));
  }

  private static Facts factsOf(String machine) {
    return new Facts(machine, List.of("a fact"));
  }
}
