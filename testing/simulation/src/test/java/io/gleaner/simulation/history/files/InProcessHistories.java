package io.gleaner.simulation.history.files;

import io.gleaner.simulation.history.History;
import io.gleaner.simulation.history.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Judges by generated histories, in this process, that no file of a user is lost. */
abstract class InProcessHistories {
  private static final int STEPS = 9;

  /** Histories often wait for a command or for the next poll, so several are played at once. */
  private final ExecutorService players = Executors.newFixedThreadPool(4);

  /** Returns the number of seeds under {@code .ci/run --soak}. */
  abstract int soakCount();

  @AfterEach
  void stopPlaying() {
    players.shutdownNow();
  }

  @TestFactory
  List<DynamicTest> everyFileStaysUnlessTheRulesLetItGo() {
    return History.seeds("GLEANER_TEST_FILE_HISTORIES", soakCount()).mapToObj(this::begin).toList();
  }

  private DynamicTest begin(int seed) {
    Future<?> played =
        players.submit(() -> {
          play(FileHistory.generate(seed, STEPS));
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

  private static void play(FileHistory history) throws IOException {
    // On a disk, most of the time would go into waiting for fsync.
    Path memory = Path.of("/dev/shm");
    Path folder =
        Files.createTempDirectory(
            Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir")),
            "gleaner-history");
    Site site = Site.in(folder);
    try (InProcessFileDriver driver = new InProcessFileDriver(history, site)) {
      FileJudge.play(history, driver, site);
    } finally {
      Project.delete(folder);
    }
  }
}
