package io.gleaner.api;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.slurm.SlurmBackend;
import io.gleaner.coordinator.backend.slurm.request.SbatchOptions;
import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.gateway.GatewayAddress;
import io.gleaner.worker.cli.WorkerMain;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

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
  private final SlurmSettings settings;

  private SlurmWorkers(SlurmSettings settings) {
    this.settings = settings;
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
    return new SlurmWorkers(SlurmSettings.builder().build())
        .with(it -> it.options(SbatchOptions.of(List.of(sbatchOptions))));
  }

  /**
   * Sets how nodes reach this machine. By default they try each of its addresses, on a free port.
   *
   * @param address {@code HOST}, {@code HOST:PORT} or {@code :PORT}
   * @return a copy with this address
   * @throws IllegalArgumentException if the address has another form
   */
  public SlurmWorkers address(String address) {
    return with(it -> it.address(GatewayAddress.parse(address)));
  }

  /**
   * Sets where the run keeps its secret and the workers' logs. The default is the Job's state
   * folder.
   *
   * @param folder a folder that the nodes share with this machine
   * @return a copy with this folder
   */
  public SlurmWorkers sharedFolder(Path folder) {
    return with(it -> it.folder(Objects.requireNonNull(folder)));
  }

  /**
   * Sets how long an allocation is kept while it has no item to run. The default is 30 seconds.
   *
   * @param timeout at least one second
   * @return a copy with this timeout
   * @throws IllegalArgumentException if the timeout is shorter
   */
  public SlurmWorkers idleTimeout(Duration timeout) {
    return with(it -> it.idleTimeout(timeout));
  }

  /**
   * Sets how many allocations may wait in Slurm's queue at once. The default is 4.
   *
   * @param count at least 1
   * @return a copy with this limit
   * @throws IllegalArgumentException if the count is less
   */
  public SlurmWorkers maxPending(int count) {
    return with(it -> it.maxPending(count));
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
    return with(it -> it.cpuMemory(bytes));
  }

  /**
   * Makes a program that is itself a batch job requeue that job at its time limit, until the Job
   * has ended. Waiting for the Job then throws a {@link JobException}, and closing it makes Slurm
   * end the program and later start its script again.
   *
   * @return a copy that requeues
   */
  public SlurmWorkers requeue() {
    return with(it -> it.requeue(true));
  }

  private SlurmWorkers with(UnaryOperator<SlurmSettings.Builder> change) {
    return new SlurmWorkers(Checked.argument(() -> change.apply(settings.toBuilder()).build()));
  }

  @Override
  WorkerBackend backend(Request request) {
    List<String> classPath =
        request.jvm().classPath().stream().filter(entry -> new File(entry).exists()).toList();
    List<String> program = new ArrayList<>();
    program.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    program.addAll(request.jvm().javaOptions());
    program.addAll(
        List.of("-cp", String.join(File.pathSeparator, classPath), WorkerMain.class.getName()));
    return new SlurmBackend(
            new SlurmBackend.Request(
                request.job(),
                request.parallelism(),
                request.fixedConcurrency(),
                JobSpec.DEFAULT_BACKOFF_LIMIT,
                program),
            settings,
            request.env())
        .reportingTo(request.notices()::remark);
  }
}
