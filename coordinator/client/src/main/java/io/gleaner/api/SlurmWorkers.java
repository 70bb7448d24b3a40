package io.gleaner.api;

import io.gleaner.coordinator.spi.RemotePlace;
import io.gleaner.coordinator.spi.RemotePlace.Slurm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Runs a Job's workers on a Slurm cluster, as {@code gleaner run --on slurm} does. The nodes must
 * see this program's Java, class path and working directory under the same paths. Instances are
 * immutable.
 *
 * <pre>{@code
 * builder.parallelism(200).on(SlurmWorkers.of("--partition=long", "--time=4:00:00"));
 * }</pre>
 */
public final class SlurmWorkers extends Workers {
  private final Slurm place;

  private SlurmWorkers(Slurm place) {
    this.place = checked(place, "SlurmWorkers");
  }

  /**
   * Submits allocations with these options. Without any, a program that is itself inside an
   * allocation uses that allocation's nodes.
   *
   * @param sbatchOptions arguments for {@code sbatch}, such as {@code --partition=long}
   * @return the workers
   * @throws IllegalArgumentException if an option cannot be used, such as {@code --array}
   */
  public static SlurmWorkers of(String... sbatchOptions) {
    return new SlurmWorkers(
        new Slurm(List.of(sbatchOptions), null, null, null, null, 0, /* requeue= */ false));
  }

  /**
   * Sets how nodes reach this machine. By default they try each of its addresses, on a free port.
   *
   * @param address {@code HOST}, {@code HOST:PORT} or {@code :PORT}
   * @return a copy with this address
   * @throws IllegalArgumentException if the address has another form
   */
  public SlurmWorkers address(String address) {
    return new SlurmWorkers(
        new Slurm(
            place.options(),
            Objects.requireNonNull(address),
            place.folder(),
            place.idleTimeout(),
            place.maxPending(),
            place.cpuMemory(),
            place.requeue()));
  }

  /**
   * Sets where the run keeps its secret and the workers' logs. The default is the Job's state
   * folder.
   *
   * @param folder a folder that the nodes share with this machine
   * @return a copy with this folder
   */
  public SlurmWorkers sharedFolder(Path folder) {
    return new SlurmWorkers(
        new Slurm(
            place.options(),
            place.address(),
            Objects.requireNonNull(folder),
            place.idleTimeout(),
            place.maxPending(),
            place.cpuMemory(),
            place.requeue()));
  }

  /**
   * Sets how long an allocation is kept while it has no item to run. The default is 30 seconds.
   *
   * @param timeout at least one second
   * @return a copy with this timeout
   * @throws IllegalArgumentException if the timeout is shorter
   */
  public SlurmWorkers idleTimeout(Duration timeout) {
    return new SlurmWorkers(
        new Slurm(
            place.options(),
            place.address(),
            place.folder(),
            Objects.requireNonNull(timeout),
            place.maxPending(),
            place.cpuMemory(),
            place.requeue()));
  }

  /**
   * Sets how many allocations may wait in Slurm's queue at once. The default is 4.
   *
   * @param count at least 1
   * @return a copy with this limit
   * @throws IllegalArgumentException if the count is less
   */
  public SlurmWorkers maxPending(int count) {
    return new SlurmWorkers(
        new Slurm(
            place.options(),
            place.address(),
            place.folder(),
            place.idleTimeout(),
            count,
            place.cpuMemory(),
            place.requeue()));
  }

  /**
   * Makes allocations ask for enough CPUs to cover their items' memory, on a site that forbids
   * {@code --mem}.
   *
   * @param bytes the memory that comes with each CPU, or 0 to ask for memory as usual
   * @return a copy with this amount
   * @throws IllegalArgumentException if it is less than 1 MiB, or the options ask for memory
   */
  public SlurmWorkers cpuMemory(long bytes) {
    return new SlurmWorkers(
        new Slurm(
            place.options(),
            place.address(),
            place.folder(),
            place.idleTimeout(),
            place.maxPending(),
            bytes,
            place.requeue()));
  }

  /**
   * Makes a program that is itself a batch job requeue that job at its time limit, until the Job
   * has ended. Waiting for the Job then throws a {@link JobException}, and closing it makes Slurm
   * end the program and later start its script again.
   *
   * @return a copy that requeues
   */
  public SlurmWorkers requeue() {
    return new SlurmWorkers(
        new Slurm(
            place.options(),
            place.address(),
            place.folder(),
            place.idleTimeout(),
            place.maxPending(),
            place.cpuMemory(),
            /* requeue= */ true));
  }

  @Override
  RemotePlace place() {
    return place;
  }
}
