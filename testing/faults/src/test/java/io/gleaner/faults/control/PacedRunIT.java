package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code gleaner run --rate} with a command that reports a rate limit. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class PacedRunIT {
  private static final int ITEMS = 25;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void commandsStartEvenlyAndStopForAWhileWhenOneIsToldToWait() {
    try (Coordination here = new Coordination(folder, Map.of())) {
      here.write(
          "items",
          IntStream.range(0, ITEMS).mapToObj(String::valueOf).collect(Collectors.joining("\n")));
      here.write(
          "program",
          """
          echo $GLEANER_FENCING_TOKEN $1 $GLEANER_ATTEMPT >>starts
          if [ $1 = 9 ] && mkdir told 2>/dev/null; then exit 75; fi
          """);

      String said =
          here.gleaner(
              "run",
              "--items=items",
              "-p8",
              "--rate=10/s",
              "--max-attempts=1",
              "--on-exit=75=Wait:2s",
              "--",
              "sh",
              "program");

      assertThat(said).contains("complete: 25 items done");
      assertThat(here.lines("starts"))
          .hasSize(ITEMS + 1)
          .filteredOn(line -> line.contains(" 9 "))
          .hasSize(2)
          .allMatch(line -> line.endsWith(" 9 1"));
      Starts starts = Starts.of(here.lines("starts"));
      assertThat(starts.mostInASecond()).isLessThanOrEqualTo(11);
      assertThat(starts.longestPauseMillis()).isGreaterThanOrEqualTo(2_000);
    }
  }
}
