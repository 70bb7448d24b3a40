package io.gleaner.coordinator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.Finding;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What a machine lacks, and the command that changes it. */
@NullMarked
class MachineChecksTest {
  private static final String LIMITS =
      """
      Limit                     Soft Limit           Hard Limit           Units
      Max processes             %s                63432                processes
      Max open files            %s              1048576              files
      """;

  @Test
  void fewFilesAndProcessesAreTold() {
    assertThat(MachineChecks.limits(LIMITS.formatted("unlimited", "1048576"))).isEmpty();
    assertThat(MachineChecks.limits(LIMITS.formatted("63432", "256")))
        .singleElement()
        .extracting(Finding::toString)
        .asString()
        .contains("at most 256 open files", "ulimit -n 4096");
    assertThat(MachineChecks.limits(LIMITS.formatted("100", "1048576")))
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("ulimit -u 4096");
  }

  @Test
  void littleRoomIsTold() {
    Path folder = Path.of("/state");
    assertThat(MachineChecks.room(folder, 5L << 30)).isEmpty();
    assertThat(MachineChecks.room(folder, 7L << 20))
        .singleElement()
        .extracting(Finding::what)
        .asString()
        .contains("only 7 MiB are free in /state");
  }

  @Test
  void aProgramWhoseArchiveOfClassesIsMissingStartsSlowly() {
    assertThat(MachineChecks.java(Map.of("GLEANER_HOME", "/nowhere")))
        .singleElement()
        .extracting(Finding::remedy)
        .isEqualTo("gleaner archive-classes");
  }
}
