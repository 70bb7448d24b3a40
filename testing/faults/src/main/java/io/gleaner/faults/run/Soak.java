package io.gleaner.faults.run;

import io.gleaner.faults.fault.Fault;
import io.gleaner.faults.fault.Faults;
import io.gleaner.faults.schedule.FaultSchedule;
import io.gleaner.faults.schedule.Planned;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.SshHosts;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a series of Jobs under faults on the same servers.
 *
 * @param gleaner the program under test
 * @param backend the servers, which must be running
 * @param hosts where the workers run, or null for this machine
 * @param seed determines the schedules and the items
 * @param items the number of items of an ordinary run
 * @param leaseMillis the lease of the Jobs
 * @param folder the parent of the runs' folders
 * @param stopped returns true if the current run must be abandoned
 */
public record Soak(
    Path gleaner,
    Backend backend,
    @Nullable SshHosts hosts,
    long seed,
    int items,
    long leaseMillis,
    Path folder,
    BooleanSupplier stopped) {
  /** The leases between two faults among long items, in which workers reconnect and leases grow. */
  private static final int QUIET_LEASES = 3;

  /** Runs the Job with this number, and checks it. */
  public RunOutcome run(int number) {
    List<Fault> kinds = hosts == null ? Faults.all() : Faults.overSsh(hosts);
    Shape shape = Shape.of(number, FaultSchedule.seedOf(seed, number), items, leaseMillis);
    return run(number, shape, kinds, FaultSchedule.of(seed, number, kinds.size()));
  }

  private RunOutcome run(int number, Shape shape, List<Fault> kinds, List<Planned> schedule) {
    return new FaultedJob(gleaner, backend, hosts, kinds, stopped)
        .run(
            number,
            FaultSchedule.seedOf(seed, number),
            shape,
            schedule,
            folder.resolve("run-" + number));
  }

  /** Runs a Job with long and short items under one fault at a time, and checks it. */
  public RunOutcome runWithLongItems(int number) {
    List<Fault> kinds = hosts == null ? Faults.forLongItems() : Faults.forLongItemsOverSsh(hosts);
    List<Planned> schedule =
        FaultSchedule.of(seed, number, kinds.size()).stream()
            .map(planned -> planned.spacedBy(QUIET_LEASES * leaseMillis))
            .toList();
    return run(number, Shape.withLongItems(number, items, leaseMillis), kinds, schedule);
  }
}
