package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures {@code --rate 5/s} for a minute with 1, 4 and 16 workers. If there are several, one is
 * killed.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("soak")
class PacedRunE2E {
  private static final int ITEMS = 450;

  /**
   * The first starts are not measured, because two dozen JVMs are starting then and a slot may have
   * to wait for a CPU.
   */
  private static final int BEFORE_THE_MINUTE = 140;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void noSecondHasMoreThanOneStartBeyondTheRateAndNearlyNoneIsMissed() {
    // Collect the futures first, so that all three runs start before any is awaited.
    Stream.of(1, 4, 16)
        .map(workers ->
            CompletableFuture.runAsync(
                () -> checkRunWith(workers), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void checkRunWith(int workers) {
    // A sole worker is not killed, because no item would start until its lease had expired.
    String killer = workers == 1 ? "none" : "240";
    Path own = folder.resolve("of-" + workers);
    assertThat(own.toFile().mkdir()).isTrue();
    try (Coordination here = new Coordination(own, Map.of("KILLER", killer))) {
      here.write(
          "items",
          IntStream.range(0, ITEMS).mapToObj(String::valueOf).collect(Collectors.joining("\n")));
      here.write(
          "program",
          """
          echo $GLEANER_FENCING_TOKEN >>starts
          if [ $1 = "$KILLER" ] && mkdir killed 2>/dev/null; then kill -9 $PPID; fi
          """);
      String said =
          here.gleaner(
              "run", "--items=items", "-p" + workers, "-c1", "--rate=5/s", "--", "sh", "program");

      assertThat(said).contains("complete: 450 items done");
      Starts starts = Starts.of(here.lines("starts"));
      assertThat(starts.micros()).hasSize(workers == 1 ? ITEMS : ITEMS + 1);
      assertThat(starts.mostInASecond()).as("%s workers", workers).isLessThanOrEqualTo(6);
      Starts later = new Starts(starts.micros().subList(BEFORE_THE_MINUTE, ITEMS));
      assertThat(later.within(60)).as("%s workers", workers).isGreaterThanOrEqualTo(285);
    }
  }
}
