package io.gleaner.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.benchmark.measure.CrowdFigures;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrowdReportTest {
  private final List<CrowdFigures> runs =
      List.of(
          new CrowdFigures(100, false, 5, 1, 2, ""),
          new CrowdFigures(1_000, false, 50, 1, 3, ""),
          new CrowdFigures(100, true, 5, 1, 4, ""),
          new CrowdFigures(1_000, true, 25, 0.5, 12, "all"));

  @Test
  void theCostOfAnItemIsComparedWithTheSmallestRunOfTheSameKind() {
    assertThat(ServerTables.workers(runs))
        .endsWith("| 1,000 | yes | 25 | 50.0 % | 12.00 | 3.00 | all |");
  }

  @Test
  void halfOfThePossibleThroughputIsDrawnAtHalfTheHeight() {
    assertThat(ThroughputPlot.of(runs))
        .contains("M70 310L600 30", "cx='600' cy='30'", "cx='600' cy='170'");
  }
}
