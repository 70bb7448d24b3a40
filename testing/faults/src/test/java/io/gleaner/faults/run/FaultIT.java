package io.gleaner.faults.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.fault.Fault;
import io.gleaner.faults.fault.Faults;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.schedule.FaultSchedule;
import io.gleaner.faults.schedule.Planned;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a short soak with a fixed seed on the assembled program. It starts its own servers, because
 * it kills and restarts them.
 */
class FaultIT {
  private static final long SEED = 2;
  private static final int ITEMS = 150;
  private static final int FEW_ITEMS = 40;
  private static final long LEASE_MILLIS = 3_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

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

  @Test
  void a_job_under_faults_keeps_every_invariant() {
    holds(0, ITEMS);
  }

  /** In this run, the dead letters are retried as soon as there is one. */
  @Test
  @Tag("soak")
  void dead_letters_under_faults_are_put_back_and_succeed() {
    holds(10, FEW_ITEMS);
  }

  /** In this run, workers take items in batches. */
  @Test
  @Tag("soak")
  void batches_of_short_items_under_faults_keep_every_invariant() {
    holds(3, FEW_ITEMS * 2);
  }

  @Test
  @Tag("soak")
  void backups_under_faults_keep_every_invariant() {
    holds(2, FEW_ITEMS);
  }

  @Test
  @Tag("soak")
  void cancelling_and_scaling_keep_every_invariant() {
    List<Fault> kinds =
        Faults.all().stream()
            .filter(fault -> fault.name().matches(".*(cancelled|scaled).*"))
            .toList();
    RunOutcome outcome =
        holds(
            (gleaner, backend) ->
                new FaultedJob(gleaner, backend, /* hosts= */ null, kinds, () -> false)
                    .run(
                        0,
                        SEED,
                        Shape.of(0, SEED, 2 * ITEMS, LEASE_MILLIS),
                        FaultSchedule.of(SEED, 0, kinds.size()),
                        folder.resolve("run")));
    // A running item may end before the command reaches the ledger, so either kind will do.
    assertThat(outcome.faults().keySet())
        .anyMatch(name -> name.endsWith("item cancelled"))
        .contains("run scaled down", "run scaled up");
  }

  /** The only faults of this run are repeated restarts of Redis. */
  @Test
  @Tag("soak")
  void restarts_of_redis_stop_no_running_item() {
    List<Fault> kinds =
        Faults.all().stream().filter(f -> f.name().equals("clean restart of Redis")).toList();
    List<Planned> schedule =
        Collections.nCopies(
            12, new Planned(0, 2 * LEASE_MILLIS, 0, /* overlapping= */ false, SEED));
    RunOutcome unused =
        holds(
            (gleaner, backend) ->
                new FaultedJob(gleaner, backend, /* hosts= */ null, kinds, () -> false)
                    .run(
                        0,
                        SEED,
                        Shape.of(0, SEED, 4 * ITEMS, LEASE_MILLIS),
                        schedule,
                        folder.resolve("run")));
  }

  private void holds(int run, int items) {
    System.err.println("FaultIT: seed " + SEED + ", run " + run);
    RunOutcome unused =
        holds(
            (gleaner, backend) ->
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
  }

  private static RunOutcome holds(BiFunction<Path, Backend, RunOutcome> job) {
    Path gleaner = Path.of(System.getProperty("gleaner.program", "gleaner")).normalize();
    assertThat(gleaner).as("the assembled program").matches(Files::isExecutable);
    try (Backend backend = NativeBackend.create(Fsync.ALWAYS)) {
      backend.start();
      RunOutcome outcome = job.apply(gleaner, backend);
      assertThat(outcome.violations()).as("seed %d", SEED).isEmpty();
      assertThat(outcome.faults().values().stream().mapToInt(Integer::intValue).sum())
          .as("faults")
          .isGreaterThan(5);
      return outcome;
    }
  }
}
