package io.gleaner.coordinator.backend.slurm.request;

import io.gleaner.coordinator.gateway.GatewayAddress;
import io.gleaner.failure.GleanerException;
import io.gleaner.resources.MemorySize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's choices for a run on Slurm.
 *
 * @param address how nodes reach the embedded Redis on this machine
 * @param folder a folder that the nodes share with this machine, or null for the default
 * @param idleTimeout how long an allocation is kept while it has no item to run
 * @param maxPending how many allocations may wait in Slurm's queue at once
 * @param requeue whether a run that is itself a batch job requeues that job at its time limit
 * @param cpuMemory the bytes of memory that come with each CPU, or 0 to ask Slurm for memory
 */
public record SlurmSettings(
    SbatchOptions options,
    GatewayAddress address,
    @Nullable Path folder,
    Duration idleTimeout,
    int maxPending,
    boolean requeue,
    long cpuMemory) {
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
    GleanerException.refuseIf(
        cpuMemory != 0 && cpuMemory < MemorySize.MIB,
        "The memory that comes with a CPU must be at least 1M.");
    GleanerException.refuseIf(
        cpuMemory != 0 && options.has("mem", "mem-per-cpu", "mem-per-gpu"),
        "--slurm-cpu-memory is for sites that forbid sbatch's options for memory, so it cannot be combined with them.");
  }

  /** Returns a builder in which every choice has its default. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns a builder that begins with these choices. */
  public Builder toBuilder() {
    return builder()
        .options(options)
        .address(address)
        .folder(folder)
        .idleTimeout(idleTimeout)
        .maxPending(maxPending)
        .requeue(requeue)
        .cpuMemory(cpuMemory);
  }

  /** Collects the choices by name. Each method sets the component of the same name. */
  public static final class Builder {
    private SbatchOptions options = SbatchOptions.of(List.of());
    private GatewayAddress address = GatewayAddress.ANY;
    private @Nullable Path folder;
    private Duration idleTimeout = IDLE_TIMEOUT;
    private int maxPending = MAX_PENDING;
    private boolean requeue;
    private long cpuMemory;

    private Builder() {}

    public Builder options(SbatchOptions value) {
      options = value;
      return this;
    }

    public Builder address(GatewayAddress value) {
      address = value;
      return this;
    }

    public Builder folder(@Nullable Path value) {
      folder = value;
      return this;
    }

    public Builder idleTimeout(Duration value) {
      idleTimeout = value;
      return this;
    }

    public Builder maxPending(int value) {
      maxPending = value;
      return this;
    }

    public Builder requeue(boolean value) {
      requeue = value;
      return this;
    }

    public Builder cpuMemory(long value) {
      cpuMemory = value;
      return this;
    }

    /** Returns the settings, or throws a configuration error if a number is out of range. */
    public SlurmSettings build() {
      return new SlurmSettings(
          options, address, folder, idleTimeout, maxPending, requeue, cpuMemory);
    }
  }
}
