package io.gleaner.coordinator.backend.slurm;

import io.gleaner.container.Images;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkDigest;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.plan.AllocationPlanner;
import io.gleaner.coordinator.backend.slurm.plan.GroupPlanner;
import io.gleaner.coordinator.backend.slurm.plan.NodePlanner;
import io.gleaner.coordinator.backend.slurm.plan.SlotSupply;
import io.gleaner.coordinator.backend.slurm.plan.UniformPlanner;
import io.gleaner.coordinator.backend.slurm.pool.Requeue;
import io.gleaner.coordinator.backend.slurm.pool.RunSetup;
import io.gleaner.coordinator.backend.slurm.pool.SlurmPool;
import io.gleaner.coordinator.backend.slurm.request.AllocationSize;
import io.gleaner.coordinator.backend.slurm.request.Partitions;
import io.gleaner.coordinator.backend.slurm.request.Resources;
import io.gleaner.coordinator.backend.slurm.request.SbatchOptions;
import io.gleaner.coordinator.backend.slurm.request.ScriptRequests;
import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.backend.slurm.scheduler.BatchScheduler;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import io.gleaner.coordinator.backend.slurm.scheduler.StepScheduler;
import io.gleaner.coordinator.backend.slurm.scheduler.SurroundingJob;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.gateway.RunGateway;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.SlurmVariables;
import io.gleaner.coordinator.job.sources.Surroundings;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.notation.JobName;
import io.gleaner.prepare.Preparation;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs workers on the nodes of a Slurm cluster, in the current folder, which the nodes must share.
 * Each worker gets an allocation of its own, unless the run is itself inside one.
 */
public final class SlurmBackend implements WorkerBackend {

  private static final Duration STOP_OVERHEAD = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Request request;
  private final SlurmSettings settings;
  private final SlurmCommands slurm;
  private final SbatchOptions options;
  private final Resources item;
  private final RunGateway gateway = new RunGateway();
  private @Nullable SurroundingJob surrounding;
  private @Nullable Requeue requeue;
  private @Nullable String work;
  private volatile @Nullable Path pulledImage;
  private Notices notices = Notices.NONE;
  private Partitions partitions = new Partitions(List.of(), false);

  /**
   * What to run.
   *
   * @param parallelism the value of {@code -p}; without it, the run uses one allocation
   * @param countsWorkers whether that counts workers with the handler's concurrency, not items
   * @param program the command line that starts a worker, before the worker's own arguments
   */
  public record Request(
      JobDescription job,
      OptionalInt parallelism,
      boolean countsWorkers,
      int backoffLimit,
      List<String> program) {}

  /** Creates a backend, which runs Slurm's programs from the PATH of {@code env}. */
  public SlurmBackend(Request request, SlurmSettings settings, Map<String, String> env) {
    this.request = request;
    this.settings = settings;
    this.slurm = new SlurmCommands(env);
    this.options = settings.options().withDefaultsFrom(env).withCpuMemory(settings.cpuMemory());
    this.item = Resources.of(request.job().handler().resources());
  }

  /** Makes {@link #prepare} report the progress of pulling an image, and returns this backend. */
  public SlurmBackend reportingTo(Consumer<String> progress) {
    notices = Notices.to(progress);
    return this;
  }

  @Override
  public void prepare(JobName job, StopToken stop) {
    Shape.requireCompatible(request.job().handler().resources(), options);
    ProgramCheck.requireRunnable(request.job(), slurm.env());
    Future<Partitions> survey =
        Background.begin(
            "slurm",
            () -> {
              Partitions found = survey(job);
              pullImage();
              return found;
            });
    try {
      while (!survey.isDone()) {
        stop.goOnOrThrow(POLL_INTERVAL);
      }
      partitions = Background.result(survey);
    } finally {
      survey.cancel(true);
    }
    if (surrounding != null && fittingInside() == 0) {
      throw GleanerException.configuration(
          "This run is inside Slurm job %s, which has too few CPUs or GPUs or too little memory for one worker. Ask for a larger job, or give options for new allocations with --slurm."
              .formatted(surrounding.id()));
    }
  }

  /** Finds out whether the run is inside a job, and returns the nodes that it can use. */
  private Partitions survey(JobName job) {
    requeue = settings.requeue() ? Requeue.ofOwnJob(slurm, job, Instant.now()) : null;
    // Options for sbatch say that the user wants new allocations, even from inside one.
    surrounding = options.isEmpty() ? SurroundingJob.find(slurm).orElse(null) : null;
    if (surrounding != null) {
      return new Partitions(surrounding.resources(), /* exclusive= */ false);
    }
    slurm.require("sbatch", "squeue", "scancel", "sinfo");
    return Partitions.of(slurm, options);
  }

  /** Pulls an image for Apptainer here, because nodes may have no access to its registry. */
  private void pullImage() {
    HandlerSettings handler = request.job().handler();
    if (handler.usesContainer()) {
      Preparation usual = new Preparation(slurm.env(), notices::say);
      Path shared = settings.folder();
      Preparation preparation =
          shared == null ? usual : usual.in(shared.resolve(Preparation.CACHE_NAME));
      pulledImage = new Images(handler, slurm.env(), preparation).pullForNodes().orElse(null);
    }
  }

  /** Returns the value of {@code -p} that fills the surrounding job. */
  private int fittingInside() {
    int unit = Math.max(1, workerSlots());
    return partitions.nodes().stream().mapToInt(node -> node.slotsFor(item) / unit).sum();
  }

  private int workerSlots() {
    return request.countsWorkers() ? request.job().handler().concurrency() : SlotSupply.ANY_SIZE;
  }

  /** Returns the Job as its workers run it, which is known once the backend is prepared. */
  private JobDescription workersJob() {
    JobDescription job = request.job();
    Path pulled = pulledImage;
    if (pulled != null) {
      job = job.with(job.handler().with(JobSettings.CONTAINER_FILE, pulled.toString()));
    }
    String weight = job.policy().values().getOrNull(JobSettings.LONGEST_FIRST);
    // A surrounding job has no fresh allocation to wait for, and a backlog rules out speculation.
    return weight == null
            || surrounding != null
            || job.handler().get(JobSettings.CHECKPOINTS)
            || job.policy().speculate()
        ? job
        : job.with(job.handler().with(JobSettings.ITEM_DURATION, weight));
  }

  @Override
  public List<String> adviceOn(SlurmVariables script, Naming naming) {
    ScriptRequests requests =
        new ScriptRequests(
            request.job().handler(),
            options,
            surrounding == null,
            request.parallelism().isPresent(),
            naming);
    List<String> advice = new ArrayList<>(script.advice(SlurmVariables.Place.SLURM, naming));
    boolean hasGpus =
        surrounding != null && surrounding.resources().stream().anyMatch(node -> node.gpus() > 0);
    requests.adviceOnGpus(hasGpus, runsSeveralInOneAllocation()).ifPresent(advice::add);
    script.jobScripts().forEach(each -> requests.adviceOn(each).ifPresent(advice::add));
    return advice;
  }

  private boolean runsSeveralInOneAllocation() {
    if (request.countsWorkers()) {
      return request.job().handler().concurrency() > 1;
    }
    int fitting =
        surrounding != null
            ? partitions.nodes().stream().mapToInt(node -> node.slotsFor(item)).max().orElse(0)
            : new AllocationSize(item, options, partitions).maxSlots(1);
    return Math.min(fitting, request.parallelism().orElse(fitting)) > 1;
  }

  @Override
  public Optional<ItemNeeds> needs() {
    return Optional.of(workersJob().handler())
        .filter(HandlerSettings::usesBacklog)
        .map(HandlerSettings::needs);
  }

  @Override
  public boolean adopts(OpenJob job, Leftover workers) {
    return workers instanceof LeftRun.Worker left && left.run().folder().isFor(work(job));
  }

  /** Returns a text that is equal for two runs if one may adopt the other's workers. */
  private String work(OpenJob job) {
    if (work == null) {
      // Steps end with the run that has started them, so they are never adopted.
      work =
          surrounding != null
              ? RunFolder.newToken()
              : WorkDigest.of(workersJob(), slurm.env(), surroundings(), workTerms(job));
    }
    return work;
  }

  private List<String> workTerms(OpenJob job) {
    // Folders on the class path are left out, because one of them may hold all the Job's data.
    List<Path> jars =
        request.program().stream()
            .dropWhile(word -> !word.equals("-cp"))
            .skip(1)
            .limit(1)
            .flatMap(classPath -> Stream.of(classPath.split(File.pathSeparator, -1)))
            .map(Path::of)
            .filter(Files::isRegularFile)
            .toList();
    return List.of(
        job.uid(),
        ProgramBundle.of(jars).files().hash(),
        Integer.toString(workerSlots()),
        String.valueOf(settings.folder()),
        RunSetup.usesEmbeddedRedis(job)
            ? ""
            : job.endpoints().broker() + " " + job.endpoints().ledger());
  }

  @Override
  public WorkerPool start(OpenJob job, PoolListener listener) {
    notices = listener.notices();
    HandlerSettings handler = workersJob().handler();
    RunSetup setup =
        RunSetup.open(
            job,
            new RunSetup.Worker(workersJob(), request.program(), workerOptions(), work(job)),
            settings,
            gateway,
            slurm.env());
    Scheduler scheduler;
    AllocationPlanner planner;
    int parallelism;
    if (surrounding != null) {
      parallelism = request.parallelism().orElse(fittingInside());
      listener.remark(usingSentence(surrounding, parallelism));
      if (requeue != null) {
        setup.folder().writeMargin(requeue.margin());
      }
      StepScheduler steps =
          new StepScheduler(
              slurm, surrounding, item, mostThatAWorkerHolds(Integer.MAX_VALUE), setup.folder());
      scheduler = steps;
      planner =
          handler.hasItemSizes()
              ? new NodePlanner(steps.nodes(), steps::freeNodes, item)
              : new UniformPlanner(steps, notices);
    } else {
      ItemResources common = handler.resources();
      AllocationSize size =
          new AllocationSize(item, options, partitions, common.varies(ItemResources.Resource.GPUS));
      int slots =
          request.countsWorkers()
              ? handler.concurrency()
              : mostThatAWorkerHolds(size.maxSlots(request.parallelism().orElse(1)));
      parallelism = request.parallelism().orElse(request.countsWorkers() ? 1 : slots);
      if (size.takesWholeNodes()) {
        listener.line(
            "",
            "each allocation takes a whole node, and runs up to %s item%s at once."
                .formatted(slots, slots == 1 ? "" : "s"));
      }
      scheduler =
          new BatchScheduler(
              slurm, job.name(), size, slots, !request.countsWorkers(), setup.folder());
      planner =
          handler.hasItemSizes()
              ? new GroupPlanner(size, common.size(), settings.maxPending(), notices)
              : new UniformPlanner(scheduler, notices);
    }
    return new SlurmPool(
        scheduler,
        planner,
        setup,
        new SlotSupply(parallelism, workerSlots(), request.job().policy().speculate() ? 2 : 1),
        new SlurmPool.Limits(
            surrounding == null ? settings.maxPending() : Integer.MAX_VALUE,
            request.backoffLimit(),
            handler.maxStopTime(),
            requeue),
        listener,
        call -> DaemonThreads.start("slurm", call));
  }

  private int mostThatAWorkerHolds(int wanted) {
    int slots = 1;
    while (slots < wanted && request.job().handler().fitsInOneWorker(slots + 1)) {
      slots++;
    }
    return slots;
  }

  private String usingSentence(SurroundingJob job, int parallelism) {
    int nodes = job.nodes().size();
    String using =
        "using the %s of Slurm job %s".formatted(nodes == 1 ? "node" : nodes + " nodes", job.id());
    return parallelism <= fittingInside()
        ? using + "."
        : "%s, which has room only for -p %s. To submit new allocations instead, give options with --slurm."
            .formatted(using, fittingInside());
  }

  private List<String> workerOptions() {
    List<String> words = new ArrayList<>(List.of("--preemptible"));
    if (surrounding == null) {
      words.add("--idle-timeout=" + settings.idleTimeout().toMillis() + "ms");
      if (!options.has("time-min", "deadline")) {
        // All allocations have the same time limit, so an item that outlasts one outlasts them all.
        words.add("--fail-overlong-items");
      }
    }
    return words;
  }

  @Override
  public Surroundings surroundings() {
    String exported =
        Stream.of("export", "export-file", "container", "container-image")
            .flatMap(name -> settings.options().value(name).stream())
            .collect(Collectors.joining("\0"));
    return Surroundings.LOCAL.with(Surroundings.Setup.SBATCH, exported);
  }

  @Override
  public Optional<Path> workingFolder() {
    return Optional.of(Path.of("").toAbsolutePath());
  }

  @Override
  public Duration stopOverhead() {
    return STOP_OVERHEAD;
  }

  @Override
  public boolean handsWorkersOn() {
    return requeue != null && requeue.isDecided();
  }

  @Override
  public void close() {
    gateway.close();
    if (requeue != null) {
      requeue.carryOut(notices);
    }
  }
}
