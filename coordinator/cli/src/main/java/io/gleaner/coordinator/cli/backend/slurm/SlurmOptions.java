package io.gleaner.coordinator.cli.backend.slurm;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.slurm.SlurmBackend;
import io.gleaner.coordinator.backend.slurm.request.SbatchOptions;
import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.BackendOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.gateway.GatewayAddress;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.resources.MemorySize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Stack;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code run --on slurm}. */
public final class SlurmOptions implements BackendOptions {
  @Option(
      names = "--slurm",
      paramLabel = "OPTIONS",
      parameterConsumer = Verbatim.class,
      description =
          "Options for sbatch, such as '--partition=long --time=4:00:00'. Without this option, a run that is started inside a Slurm allocation uses that allocation's nodes. Can be repeated.")
  private final List<String> sbatch = new ArrayList<>();

  @Option(
      names = "--slurm-address",
      paramLabel = "HOST[:PORT]",
      description =
          "The address at which Slurm's nodes reach this machine. Write :PORT to set only the port. By default, the nodes try each of this machine's addresses, and Gleaner chooses a free port.")
  private @Nullable String address;

  @Option(
      names = "--slurm-cpu-memory",
      paramLabel = "SIZE",
      description =
          "The memory that Slurm grants with each CPU. Use this on a cluster that forbids sbatch's --mem. Gleaner then requests enough CPUs to get the memory that --item-memory asks for.")
  private @Nullable String cpuMemory;

  @Option(
      names = "--slurm-dir",
      paramLabel = "DIR",
      description =
          "A folder that the nodes share with this machine. The workers' credentials and logs are kept in this folder. Default: the Job's state folder.")
  private @Nullable Path folder;

  @Option(
      names = "--slurm-idle",
      paramLabel = "D",
      description =
          "Release a Slurm allocation after it has had no item to run for this duration. Default: 30s.")
  private @Nullable Duration idleTimeout;

  @Option(
      names = "--slurm-pending",
      paramLabel = "N",
      description =
          "Keep at most N allocations waiting in Slurm's queue. Default: "
              + SlurmSettings.MAX_PENDING
              + ".")
  private @Nullable Integer maxPending;

  @Option(
      names = "--slurm-requeue",
      description =
          "Use this when gleaner run itself runs in a Slurm batch job. The batch job is then requeued whenever it reaches its time limit, until Gleaner's Job has ended. Needs --job.")
  private boolean requeue;

  private boolean parallelismGiven;

  /** Takes the next argument even if it begins like one of Gleaner's own options, as -p does. */
  private static final class Verbatim implements IParameterConsumer {
    @Override
    @SuppressWarnings("JdkObsolete") // The type is picocli's choice.
    public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
      if (arguments.isEmpty() || arguments.peek().equals("--")) {
        throw new ParameterException(
            command.commandLine(),
            "--slurm needs options for sbatch, as in --slurm '--time=1:00:00'.");
      }
      option.<List<String>>getValue().add(arguments.pop());
    }
  }

  @Override
  public String name() {
    return "slurm";
  }

  @Override
  public void refuseIfGiven() {
    CommonOptions.require(
        sbatch.isEmpty()
            && !requeue
            && Stream.of(address, cpuMemory, folder, idleTimeout, maxPending)
                .allMatch(Objects::isNull),
        "The --slurm options are for workers on a Slurm cluster: add --on slurm.");
  }

  @Override
  public void check(WorkOptions work, ParallelismOptions parallelism, Map<String, String> env) {
    work.checkWords();
    settings();
    CommonOptions.require(
        parallelism.isExplicit() || !parallelism.isGiven(),
        "On Slurm, -j cannot depend on the processors of this machine: give a number.");
    parallelismGiven = parallelism.isExplicit();
  }

  private SlurmSettings settings() {
    return SlurmSettings.builder()
        .options(
            SbatchOptions.of(
                sbatch.stream().flatMap(line -> SbatchOptions.split(line).stream()).toList()))
        .address(address == null ? GatewayAddress.ANY : GatewayAddress.parse(address))
        .folder(folder)
        .idleTimeout(Objects.requireNonNullElse(idleTimeout, SlurmSettings.IDLE_TIMEOUT))
        .maxPending(Objects.requireNonNullElse(maxPending, SlurmSettings.MAX_PENDING))
        .requeue(requeue)
        .cpuMemory(cpuMemory == null ? 0 : MemorySize.parse(cpuMemory))
        .build();
  }

  @Override
  public boolean parallelismCountsItems() {
    return true;
  }

  @Override
  public WorkerBackend create(
      JobDescription job, SlotPlan plan, int backoffLimit, CommonOptions common) {
    Map<String, String> env = common.context.env();
    boolean countsWorkers = plan.maxPerWorker() == SlotPlan.COUNTS_WORKERS;
    OptionalInt parallelism =
        parallelismGiven
            ? OptionalInt.of(countsWorkers ? plan.workers() : plan.slots())
            : OptionalInt.empty();
    List<String> program = WorkerProgram.ofDistribution(env).command();
    return new SlurmBackend(
            new SlurmBackend.Request(job, parallelism, countsWorkers, backoffLimit, program),
            settings(),
            env)
        .reportingTo(common.context::remark);
  }
}
