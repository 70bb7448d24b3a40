package io.gleaner.faults.run;

import io.gleaner.faults.fault.Fault;
import io.gleaner.faults.fault.Faults;
import io.gleaner.faults.schedule.FaultSchedule;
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
  /** Runs the Job with this number, and checks it. */
  public RunOutcome run(int number) {
    List<Fault> kinds = hosts == null ? Faults.all() : Faults.overSsh(hosts);
    long own = FaultSchedule.seedOf(seed, number);
    return new FaultedJob(gleaner, backend, hosts, kinds, stopped)
        .run(
            number,
            own,
            Shape.of(number, own, items, leaseMillis),
            FaultSchedule.of(seed, number, kinds.size()),
            folder.resolve("run-" + number));
  }
}
