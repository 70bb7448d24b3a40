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
 * Many Jobs under faults on the same servers.
 *
 * @param gleaner the program
 * @param backend servers that run
 * @param hosts where the workers run, or null for this machine
 * @param seed makes schedules and items
 * @param items how many items a Job has
 * @param leaseMillis the lease
 * @param folder where runs keep their files
 * @param stopped whether a run is to be given up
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
  /** One run. */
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
