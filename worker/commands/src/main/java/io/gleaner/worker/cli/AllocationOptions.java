package io.gleaner.worker.cli;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.options.Converters;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.state.AllocationLimits;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a worker that runs in an allocation of a batch system. */
final class AllocationOptions {
  private final long createdNanos = System.nanoTime();

  @Option(
      names = "--time-limit",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "Stop the worker before it has run for this duration, such as the time limit of a batch job. The exit code is then 75. The worker takes an item only if the durations of earlier items suggest that this item will finish in time. Items that are still running at the limit return to the queue. Default: no limit.")
  private @Nullable Duration timeLimit;

  @Option(
      names = "--idle-timeout",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "Exit with code 75 if the worker has been idle for this duration. Default: no limit.")
  private @Nullable Duration idleTimeout;

  @Option(
      names = "--preemptible",
      hidden = true,
      description =
          "Do not count the failure of a command that is signalled together with this worker.")
  private boolean preemptible;

  @Option(
      names = "--fail-overlong-items",
      hidden = true,
      description = "Fail an item for good if it runs for all of --time-limit without finishing.")
  private boolean failsOverlongItems;

  @Option(
      names = "--slurm-files",
      hidden = true,
      paramLabel = "PREFIX",
      description =
          "On Slurm, the worker shares a folder with gleaner run. The paths of the worker's files in that folder begin with PREFIX.")
  private @Nullable Path slurmFiles;

  boolean isOnSlurm() {
    return slurmFiles != null;
  }

  void check() {
    refuseIf(
        timeLimit != null && timeLimit.isZero(),
        "--time-limit must be more than 0; leave it out for no limit.");
    refuseIf(
        idleTimeout != null && idleTimeout.isZero(),
        "--idle-timeout must be more than 0; leave it out for no limit.");
  }

  /** Gives the worker its limits, if there are any. The time spent on connecting counts. */
  void applyTo(Worker worker, @Nullable WarnSignal warning) {
    if (timeLimit != null || idleTimeout != null || preemptible) {
      AllocationLimits limits =
          new AllocationLimits(
              timeLimit == null
                  ? AllocationLimits.NONE
                  : Math.max(0, timeLimit.minusNanos(System.nanoTime() - createdNanos).toMillis()),
              idleTimeout == null ? AllocationLimits.NONE : idleTimeout.toMillis(),
              preemptible,
              failsOverlongItems);
      worker.limit(warning == null ? limits : limits.warning(warning.lead()));
    }
    if (slurmFiles != null) {
      new SlurmWatch(slurmFiles, timeLimit, worker::setTimeLeft, worker::setHandover).start();
    }
  }
}
