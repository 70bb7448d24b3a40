package io.gleaner.faults.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs single Jobs of a soak with a fixed seed. They get their own servers, which the faults kill
 * and restart.
 */
abstract class SoakRuns {
  static final long SEED = 2;
  static final int FEW_ITEMS = 40;
  static final long LEASE_MILLIS = 3_000;

  private static final int MIN_FAULTS = 6;
  private static final int MAX_RUNS = 5;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @BeforeAll
  static void findServers() {
    Optional<String> missing =
        ProcFs.available()
            ? NativeBackend.missing()
            : Optional.of("there is no /proc to see processes in");
    boolean promised =
        Arrays.asList(
                Objects.requireNonNullElse(System.getenv("GLEANER_TEST_BACKENDS"), "")
                    .split(",", -1))
            .contains("servers");
    if (promised && missing.isPresent()) {
      throw new AssertionError("GLEANER_TEST_BACKENDS promises servers, but " + missing.get());
    }
    Assumptions.assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
  }

  /** A small Job may end after a few faults, so others like it follow until there were enough. */
  void holds(int firstRun, int items) {
    int faults = 0;
    for (int count = 0; count < MAX_RUNS && faults < MIN_FAULTS; count++) {
      int run = firstRun + count * Shape.PERIOD;
      System.err.println(getClass().getSimpleName() + ": seed " + SEED + ", run " + run);
      RunOutcome outcome =
          runWithoutViolations((gleaner, backend) ->
              new Soak(
                      gleaner,
                      backend,
                      /* hosts= */ null,
                      SEED,
                      items,
                      LEASE_MILLIS,
                      folder,
                      () -> false)
                  .run(run));
      faults += faultCount(outcome);
    }
    assertThat(faults).as("faults").isGreaterThanOrEqualTo(MIN_FAULTS);
  }

  static RunOutcome holds(BiFunction<Path, Backend, RunOutcome> job) {
    RunOutcome outcome = runWithoutViolations(job);
    assertThat(faultCount(outcome)).as("faults").isGreaterThanOrEqualTo(MIN_FAULTS);
    return outcome;
  }

  private static int faultCount(RunOutcome outcome) {
    return outcome.faults().values().stream().mapToInt(Integer::intValue).sum();
  }

  private static RunOutcome runWithoutViolations(BiFunction<Path, Backend, RunOutcome> job) {
    Path gleaner = Path.of(System.getProperty("gleaner.program", "gleaner")).normalize();
    assertThat(gleaner).as("the assembled program").matches(Files::isExecutable);
    try (Backend backend = NativeBackend.create(Fsync.ALWAYS)) {
      backend.start();
      RunOutcome outcome = job.apply(gleaner, backend);
      assertThat(outcome.violations()).as("seed %d", SEED).isEmpty();
      return outcome;
    }
  }
}
