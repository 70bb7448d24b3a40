package io.gleaner.simulation.history.cli;

import io.gleaner.simulation.history.History;
import io.gleaner.simulation.history.Project;
import io.gleaner.simulation.history.results.ResultHistory;
import io.gleaner.simulation.history.results.ResultJudge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** Judges by generated histories, in this process, that results arrive whole. */
@Tag("slow")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ResultHistoriesTest {
  private static final int STEPS = 14;

  /** Histories mostly wait for the next poll of a command, so several are played at once. */
  private final ExecutorService players = Executors.newFixedThreadPool(8);

  @AfterEach
  void stopPlaying() {
    players.shutdownNow();
  }

  @TestFactory
  List<DynamicTest> exitZeroMeansEveryResultAndReadingTakesNothingAway() {
    return History.seeds("GLEANER_TEST_RESULT_HISTORIES", 24).mapToObj(this::begin).toList();
  }

  private DynamicTest begin(int seed) {
    Future<?> played =
        players.submit(() -> {
          play(ResultHistory.generate(seed, STEPS));
          return seed;
        });
    return DynamicTest.dynamicTest(
        "seed " + seed,
        () -> {
          try {
            played.get();
          } catch (ExecutionException e) {
            throw Objects.requireNonNull(e.getCause());
          }
        });
  }

  private static void play(ResultHistory history) throws IOException {
    // On a disk, most of the time would go into waiting for fsync.
    Path memory = Path.of("/dev/shm");
    Path folder =
        Files.createTempDirectory(
            Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir")),
            "gleaner-history");
    try {
      ResultJudge.play(history, new InProcessResultDriver(history), folder);
    } finally {
      Project.delete(folder);
    }
  }
}
