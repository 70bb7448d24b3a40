package io.gleaner.faults.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.fault.Fault;
import io.gleaner.faults.fault.Faults;
import io.gleaner.faults.schedule.FaultSchedule;
import io.gleaner.faults.schedule.Planned;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a short soak on the assembled program. */
class FaultIT extends SoakRuns {
  private static final int ITEMS = 150;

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
        holds((gleaner, backend) ->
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
    holds((gleaner, backend) ->
        new FaultedJob(gleaner, backend, /* hosts= */ null, kinds, () -> false)
            .run(
                0,
                SEED,
                Shape.of(0, SEED, 4 * ITEMS, LEASE_MILLIS),
                schedule,
                folder.resolve("run")));
  }
}
