package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.backend.local.InProcessWorker;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.cli.jobs.JobList;
import io.gleaner.coordinator.cli.context.JobServers;
import io.gleaner.coordinator.cli.options.JobsOption;
import io.gleaner.coordinator.cli.options.ParallelOptions;
import io.gleaner.coordinator.cli.backend.kubernetes.PodOptions;
import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.coordinator.launch.cluster.Cluster;
import io.gleaner.coordinator.launch.cluster.ClusterJob;
import io.gleaner.coordinator.launch.process.LocalWorkerPool;
import io.gleaner.coordinator.launch.process.ProcessBudget;
import io.gleaner.coordinator.launch.process.ProcessLauncher;
import io.gleaner.coordinator.launch.process.StartedWorker;
import io.gleaner.coordinator.launch.process.WorkerProgram;
import io.gleaner.coordinator.description.JobParameters;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.options.HandlerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "run",
    sortOptions = false,
    description = "Run a command for each item, on many workers, until all is done.",
    footer = {
      "  ls *.png | gleaner run -p 4 -- convert {} {.}.jpg",
      "  find . -name '*.log' -print0 | gleaner run -0 -p 8 --tag -- wc -l",
      "  gleaner run -p 4 -- ./sim {1} {2} ::: 0.1 0.5 ::: 1 2 3",
      "  gleaner run --job index -a ids.txt -p 4 --results out.jsonl -- ./process {}",
      "  gleaner run --job nightly --update -a ids.txt -- ./process {}",
      "  gleaner run --on kubernetes --image me/worker:1 -p 8 -a ids.txt -- ./make {}",
      "",
      "Exit codes: 0 complete, 1 internal, 2 usage, 3 the job failed, 130 interrupted, 75 by"
          + " SIGTERM."
    })
public final class RunCommand extends CommonOptions implements Callable<Integer> {
  /** A longer one, as with thousands of files behind :::, nobody reads or copies. */
  private static final int LONGEST_LINE = 4000;

  private static final String TWIN =
      "this runs all items anew, although job %1$s of the same command is unfinished. To go on with"
          + " that one instead, add --job %1$s; gleaner delete %1$s forgets it.";

  @Spec private CommandSpec self;

  @Option(
      names = "--job",
      paramLabel = "NAME",
      description = "The job's name: an interrupted run resumes by it. Default: a new one.")
  private @Nullable JobName job;

  @Option(
      names = {"-p", "--parallelism"},
      paramLabel = "N",
      converter = PlainNumber.class,
      description =
          "How many items run at once. Default: one for each processor. With -c K and in a cluster:"
              + " how many workers, each with K items at once.")
  private @Nullable Integer parallelism;

  @Option(
      names = "-j",
      paramLabel = "N",
      description =
          "Like -p, and also takes a share of the processors (50%%), a difference from their number"
              + " (+1, -1), or 0 for up to "
              + JobsOption.UNLIMITED_SLOTS
              + " items at once.")
  private @Nullable String jobs;

  @Option(
      names = {"--jobs", "-P", "--max-procs"},
      paramLabel = "N",
      hidden = true,
      description = "The same as -j.")
  private @Nullable String jobsAlias;

  @Option(
      names = "--backoff-limit",
      paramLabel = "N",
      description =
          "How many workers may fail before the job does, not counting those that an item kills. Default: ${DEFAULT-VALUE}.")
  private int backoffLimit = JobSpec.DEFAULT_BACKOFF_LIMIT;

  @Option(
      names = "--new-command",
      description =
          "Resume the job with another command, or in another folder: what is done stays done.")
  private boolean newCommand;

  @Option(names = "--dry-run", description = "Only print what would run, one item a line.")
  private boolean dryRun;

  @Mixin private final FillOptions options = new FillOptions();
  @Mixin private final PodOptions cluster = new PodOptions();
  @Mixin private final WorkOptions work = new WorkOptions();
  @Mixin private final ParallelOptions parallel = new ParallelOptions();

  /** Not as Java has it, for which +1 is 1: for GNU parallel it is one more than processors. */
  private static final class PlainNumber implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.matches("-?[0-9]{1,9}")) {
        throw new TypeConversionException(
            "'%s' is no number. For a value that depends on the processors, such as 50%% or +1, use -j."
                .formatted(text));
      }
      return Integer.valueOf(text);
    }
  }

  private volatile @Nullable ForegroundRun opened;

  /** Nothing of the Job is worth its folder. */
  private volatile boolean vain;

  /** An earlier run has left the Job's folder. */
  private volatile boolean known;

  /** True if the Job existed, and its last run did not get to record how it ended. */
  private boolean previousRunWasKilled;

  @Override
  public Integer call() {
    ItemOptions items = options.items;
    items.fitWorkers(cluster, requestedParallelism());
    work.fit(items);
    options.check();
    if (cluster.onKubernetes()) {
      work.checkWords();
      cluster.image();
    } else {
      cluster.requireNone();
      work.check(context.env());
    }
    SlotPlan plan = slotPlan();
    parallel.applyTo(options, work, job != null, plan.slots());
    dryRun |= parallel.dryRun;
    require(backoffLimit >= 0, "--backoff-limit must not be negative.");
    if (items.update) {
      ListUpdate.check(job != null, dryRun, work);
    }
    work.checkItems(items, context);
    work.warn(context, self.optionsMap().keySet());
    if (dryRun) {
      work.print(items, context);
      return ExitCode.COMPLETE.code();
    }
    // A printed command repeats one that nobody has chosen.
    JobName name = job != null ? job : JobName.unchosen();
    StateFolder folder = folder(name);
    known = folder.exists();
    work.learnKeptKeys(items, folder);
    // With configured servers nothing is in it, or another run's, before the Job is open.
    vain = !known && endpoints().isEmpty();
    // A cluster has its own time for ending pods.
    Duration patience = work.settings().longestStop().plusSeconds(cluster.onKubernetes() ? 60 : 3);
    Interruption interruption = Interruption.listen(context, patience, () -> farewell(folder));
    try {
      return interruption
          .overOrFarewell(
              () ->
                  cluster.onKubernetes()
                      ? runOnCluster(name, plan, interruption)
                      : runHere(folder, plan, interruption))
          .code();
    } catch (GleanerException e) {
      if (opened == null
          || e.kind() != ErrorKind.PERMANENT
          || !(e.getCause() instanceof IOException)) {
        throw e;
      }
      // A file could not be written: the Job is as sound as after an interrupt.
      ExitCode code = context.tell(e, verbose);
      context.sayAsItIs("what is done is kept. " + options.items.toGoOn(folder) + resume(name));
      return code.code();
    } finally {
      if (vain) {
        EmbeddedServers.forget(folder);
      }
    }
  }

  private ExitCode runHere(StateFolder folder, SlotPlan wanted, Interruption interruption) {
    JobName name = folder.job();
    HandlerSettings said = work.settings();
    SlotPlan plan =
        work.settings().classpath() == null ? ProcessBudget.fit(wanted, context::say) : wanted;
    StartedWorker.Starter program =
        plan.workers() == 1 && shares()
            ? InProcessWorker.program(said.withConcurrency(plan.slots()), work.command())
            : WorkerProgram.ofDistribution(context.env());
    Duration grace = ProcessLauncher.grace(said.longestStop());
    try (JobServers servers =
        endpoints().isPresent()
            ? JobServers.configured(name, this)
            : JobServers.embedded(name, this)) {
      ForegroundRun.Workers workers =
          (uid, listener) -> {
            Path command = servers.files(uid).keepCommand(work.command());
            return new LocalWorkerPool(
                new ProcessLauncher(
                    protectedFromItems(program), folder.createFolder("logs"), grace, listener),
                position ->
                    new WorkerOrder(
                        name, uid, servers.endpoints(), workerOptions(plan, position), command),
                plan,
                backoffLimit,
                notice -> listener.line("", notice));
          };
      return run(servers, workers, interruption);
    }
  }

  /**
   * Returns a separate worker process in place of an in-process worker if the previous run was
   * killed. An item may have done that, and would otherwise kill this run too.
   */
  private StartedWorker.Starter protectedFromItems(StartedWorker.Starter usual) {
    return previousRunWasKilled && context.env().containsKey(WorkerProgram.HOME_VARIABLE)
        ? WorkerProgram.ofDistribution(context.env())
        : usual;
  }

  private List<String> workerOptions(SlotPlan plan, int position) {
    List<String> handling = work.settings().withConcurrency(plan.size(position)).workerOptions();
    return Stream.concat(handling.stream(), Stream.of("--first-slot=" + plan.first(position)))
        .toList();
  }

  private ExitCode runOnCluster(JobName name, SlotPlan plan, Interruption interruption) {
    ClusterJob pending =
        new ClusterJob(
            name,
            "",
            cluster.servers(this),
            plan.workers(),
            backoffLimit,
            options.job.activeDeadline,
            cluster.pod(work),
            cluster.after());
    try (Cluster there = cluster.connect(context, interruption.stop);
        JobServers servers = JobServers.configured(name, this)) {
      // Before anything is filled: most of what can be refused is refused here.
      there.check(pending);
      return run(
          servers, (uid, listener) -> there.pool(pending.withUid(uid), listener), interruption);
    }
  }

  private ExitCode run(
      JobServers servers, ForegroundRun.Workers workers, Interruption interruption) {
    // To begin anew under the name of a printed command would run everything a second time.
    require(
        job == null
            || !job.isUnchosen()
            || known
            || servers.summary("run", interruption.stop).isPresent(),
        "There is no job %s to resume: an unnamed one goes once it is complete. To run all items anew, leave --job out."
            .formatted(job));
    String parameters = JobParameters.text(options.items.format(), work.settings(), work.command());
    try (QueueAccess queue = servers.queue(options.job.queueType, "run");
        JobSession session =
            new ListUpdate(options, servers, queue, interruption)
                .open("run", options.job.spec(parameters, work.settings().chunk()), newCommand)) {
      ForegroundRun run = new ForegroundRun(options, servers, queue, session, interruption);
      StateFolder folder = run.files.folder();
      if (!cluster.onKubernetes() && !session.summary().ended()) {
        run.files.runIn(System.getProperty("user.dir"), newCommand);
      }
      previousRunWasKilled = !session.opened().created() && JobList.LastSeen.read(folder).isEmpty();
      JobList.LastSeen.remove(folder);
      opened = run;
      vain = false;
      try {
        if (job == null && !parallel.resumes()) {
          new JobList(context.env(), endpoints())
              .unfinishedTwin(folder, arguments())
              .ifPresent(twin -> context.say(TWIN.formatted(twin)));
        }
        ExitCode code = run.tellEnd(run.run(work.lines(), workers), () -> resume(servers.job()));
        vain = code == ExitCode.COMPLETE && servers.job().isUnchosen() && !options.items.update;
        return code;
      } catch (GleanerException e) {
        vain = !interruption.came() && run.isRefused(e);
        throw e;
      } finally {
        leave(queue, session, folder);
      }
    }
  }

  /** Of a vain Job no trace stays; a broker that has gone by now changes nothing of the verdict. */
  private void leave(QueueAccess queue, JobSession session, StateFolder folder) {
    try {
      if (vain) {
        queue.admin().delete();
        session.delete();
        return;
      }
    } catch (GleanerException e) {
      context.say("%s Later, gleaner delete %s tidies up.".formatted(e.getMessage(), folder.job()));
      vain = false;
    }
    JobList.LastSeen.write(folder, session);
  }

  private SlotPlan slotPlan() {
    require(
        Stream.of(parallelism, jobs, jobsAlias).filter(Objects::nonNull).count() <= 1,
        "-p, -j and --jobs set the same thing: give only one of them.");
    Optional<JobsOption> given =
        Optional.ofNullable(jobs != null ? jobs : jobsAlias).map(JobsOption::new);
    require(
        !cluster.onKubernetes()
            || parallelism != null
            || given.filter(JobsOption::isPlainNumber).isPresent(),
        "How many pods? Give -p N.");
    boolean unlimited = given.filter(JobsOption::isUnlimited).isPresent();
    require(
        !unlimited || shares(),
        "-j 0 does not go with -c, --speculate or a Java handler, where -j counts worker processes:"
            + " give a number.");
    int wanted = requestedParallelism();
    require(wanted >= 1 && wanted <= 10_000, "-p must be between 1 and 10000, not " + wanted + ".");
    return shares()
        ? new SlotPlan(work.workersFor(wanted), wanted, unlimited)
        : new SlotPlan(wanted, wanted * work.settings().concurrency(), false);
  }

  private int requestedParallelism() {
    if (parallelism != null) {
      return parallelism;
    }
    int processors = Runtime.getRuntime().availableProcessors();
    return Optional.ofNullable(jobs != null ? jobs : jobsAlias)
        .map(it -> new JobsOption(it).resolve(processors))
        .orElse(processors);
  }

  /** Whether one worker may have several items: only another one starts an item a second time. */
  private boolean shares() {
    return !cluster.onKubernetes() && !options.job.speculate && work.mayShare();
  }

  private String farewell(StateFolder folder) {
    ForegroundRun run = opened;
    if (run == null && !known) {
      return "interrupted before anything was begun.";
    }
    if (run != null && run.ended) {
      // A complete run that nobody has named leaves nothing.
      return "interrupted when the job had ended already."
          + (vain
              ? ""
              : " Who reads its results, or is told of its end, may have missed some. Resume"
                  + " with: "
                  + resume(folder.job()));
    }
    return "interrupted; what is done is kept. "
        + (job == null && !parallel.resumes()
            ? "The same command without --job would run all items anew. "
            : "")
        + (options.results.toPipe()
            ? "Repeat the pipe behind it, which gets all results anew. "
            : "")
        + options.items.toGoOn(folder)
        + resume(folder.job());
  }

  private List<String> arguments() {
    return self.commandLine().getParseResult().originalArgs();
  }

  private String resume(JobName name) {
    Optional<JobName> unnamed = job == null ? Optional.of(name) : Optional.empty();
    List<String> uris = Stream.concat(uris().stream(), options.uris().stream()).toList();
    String line = ShellWords.resume(arguments(), unnamed, uris) + options.results.redirection();
    return line.length() <= LONGEST_LINE
        ? line
        : "the same command" + unnamed.map(own -> " with --job " + own).orElse("");
  }
}
