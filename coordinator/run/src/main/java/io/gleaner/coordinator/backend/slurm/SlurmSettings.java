package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.slurm.gateway.GatewayAddress;
import io.gleaner.failure.GleanerException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The user's choices for a run on Slurm.
 *
 * @param address how nodes reach the embedded Redis on this machine
 * @param folder a folder that the nodes share with this machine, or null for the default
 * @param idleTimeout how long an allocation is kept while it has no item to run
 * @param maxPending how many allocations may wait in Slurm's queue at once
 * @param requeue whether a run that is itself a batch job requeues that job at its time limit
 */
public record SlurmSettings(
    SbatchOptions options,
    GatewayAddress address,
    @Nullable Path folder,
    Duration idleTimeout,
    int maxPending,
    boolean requeue) {
  /** The default of {@link #idleTimeout}. */
  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  /** The default of {@link #maxPending}. */
  public static final int MAX_PENDING = 4;

  /** Throws a configuration error if a number is out of range. */
  public SlurmSettings {
    GleanerException.refuseIf(
        idleTimeout.toSeconds() < 1, "The idle time of an allocation must be at least 1s.");
    GleanerException.refuseIf(
        maxPending < 1, "The number of pending allocations must be at least 1.");
  }
}
