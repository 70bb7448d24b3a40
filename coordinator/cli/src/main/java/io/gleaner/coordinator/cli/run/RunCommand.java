package io.gleaner.coordinator.cli.run;

import io.gleaner.command.CommandReading;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.leftovers.RemoteLeftovers;
import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.cli.backend.Backends;
import io.gleaner.coordinator.cli.backend.local.LocalOptions;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.coordinator.cli.manage.JobList;
import io.gleaner.coordinator.cli.options.BackendOptions;
import io.gleaner.coordinator.cli.options.FillOptions;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.cli.options.ParallelOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.cli.relaunch.Detachment;
import io.gleaner.coordinator.cli.relaunch.RelaunchOptions;
import io.gleaner.coordinator.cli.relaunch.RunRecorder;
import io.gleaner.coordinator.control.DryRun;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.NamedJobHome;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.RunRequest;
import io.gleaner.coordinator.control.StoredInputRules;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.ChoiceNeededException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.sources.Surroundings;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.launch.NoWorkersLeftException;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.coordinator.transfer.FileSender;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.InputRule;
import io.gleaner.notation.JobName;
import io.gleaner.options.SettingOptions;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "run",
    sortOptions = false,
    description = {
      "Run a command for each item, in parallel, and retry failures.",
      "For a summary of the most common options, run gleaner run -h."
    },
    footer = {
      "  ls *.png | gleaner run -p 4 -- convert {} {.}.jpg",
      "  find . -name '*.log' -print0 | gleaner run -0 -p 8 --tag -- wc -l",
      "  gleaner run -p 4 -- echo {1} {2} ::: 0.1 0.5 ::: 1 2 3",
      "  gleaner run --csv sims.csv --results out.csv -- echo {rate} {seed}",
      "  gleaner run --job sums --refresh --when-newer {} -a names.txt -- cksum {}",
      "  seq 100 | gleaner run --ssh lab1,lab2,8/lab3 -- factor {}",
      "  seq 100 | gleaner run --on slurm -p 20 --slurm '-p long' -- factor {}",
      "  seq 100 | gleaner run --on kubernetes --image debian -p 4 -- factor {}",
      "",
      "Exit codes: 0 complete, 1 error, 2 usage, 3 the Job failed, 130 interrupted,",
      "75 stopped by SIGTERM."
    })
public final class RunCommand extends CommonOptions implements Callable<Integer> {
  /**
   * The longest command for resuming that is printed. Longer ones, as with thousands of files after
   * :::, are not useful.
   */
  private static final int LONGEST_LINE = 4000;

  private static final String UNFINISHED_RUN_NOTICE =
      "this runs all items again, although job %1$s of the same command is unfinished. To resume that one instead, add --job %1$s; to discard it, run gleaner delete %1$s.";

  @Spec private CommandSpec self;

  @Option(
      names = "--job",
      paramLabel = "NAME",
      description =
          "Name of the Job, under which its results are kept. If you add --refresh, repeating the command runs only the new, unfinished, failed and changed items. Default: a generated name.")
  private @Nullable JobName job;

  @Mixin private final ParallelismOptions parallelism = new ParallelismOptions();

  @Mixin private final RedoOptions finished = new RedoOptions();

  @Option(
      names = "--dry-run",
      description =
          "Print the command for each item, one per line, without running anything. With --refresh, --update or --when-newer, print only the commands that would run.")
  private boolean dryRun;

  @Option(
      names = "--detach",
      description =
          "Return once the Job has started. The run continues in the background, even after you log out. Use gleaner attach to see its progress and results.")
  private boolean detach;

  @Mixin private final RelaunchOptions relaunch = new RelaunchOptions();
  @Mixin private final FillOptions options = new FillOptions();
  @Mixin private final Backends backends = new Backends();
  @Mixin private final WorkOptions work = new WorkOptions();
  @Mixin private final ParallelOptions parallel = new ParallelOptions();
  @Mixin private final ClientReports reports = new ClientReports();
  @Mixin private final ClientSources clientSources = new ClientSources();

  /** What the command names, once its options have been checked. */
  private @Nullable CommandReading reading;

  private @Nullable MessageList messages;
  private volatile @Nullable ForegroundRun opened;

  /** Whether an earlier run has left the Job's folder. */
  private volatile boolean folderExisted;

  @Override
  public Integer call() {
    context = options.progress.applyTo(context);
    clientSources.addAssignments(work);
    ItemOptions items = options.items;
    BackendOptions place = backends.chosen();
    items.fitWorkers(backends.takeMaxArgs(), parallelism.requested());
    work.fit(items);
    StoredInputRules stored = new StoredInputRules(locator(), job);
    work.checkSweep(items, stored);
    work.findFields(items, stored, context);
    messages = items.messages(job, this, options.results.jsonLines());
    if (messages != null) {
      messages.serveMetrics(options.metrics);
    }
    // A redo of the logged messages is a refresh that takes no new round.
    items.refresh |= messages != null && finished.redo().all();
    if (items.refresh || (job != null && JobFiles.wereRefreshed(folder(job)))) {
      work.followPlan();
    }
    options.check();
    options.results.watchClient();
    backends.refuseOthers();
    place.check(work, parallelism, context.env());
    describe().check(Naming.FLAG, SettingOptions::refuse);
    // Only another worker can start an item a second time, as --speculate asks.
    boolean countsItems =
        place.parallelismCountsItems() && work.mayShare() && !options.job.policy().speculate();
    SlotPlan plan = parallelism.plan(work.settings(), countsItems);
    parallel.applyTo(options, work, job != null, plan.slots());
    reading = describe().reading(context.env());
    work.fitArrayIndex(reading, stored, context);
    dryRun |= parallel.dryRun;
    int backoffLimit = parallelism.backoffLimit();
    if (clientSources.describesOnly) {
      Surroundings around = surroundings(place, plan, backoffLimit);
      clientSources.describe(WorkSources.of(describe(), context.env(), around), context);
      return ExitCode.COMPLETE.code();
    }
    RerunOptions.check(
        items.mode(),
        job != null,
        workOf(describe()),
        finished.newCommand,
        finished.redo(),
        options.job.policy().discardsResults(),
        context.frontEnd());
    FileSender.check(work.settings().send());
    if (detach && !dryRun) {
      return new Detachment(this, self, items, job).start();
    }
    // The printed command for resuming repeats a generated name.
    StateFolder folder = folder(job != null ? job : relaunch.defaultName());
    work.checkItems(items, describe().order(), stored::areStrict, context);
    // A refresh checks the outputs when it has copied its list.
    if (dryRun || items.mode() != RerunOptions.Mode.REFRESH) {
      items.checkOutputs(work.settings(), work.command());
    }
    work.warn(context, self.optionsMap().keySet(), arguments());
    if (dryRun) {
      printCommands(() -> surroundings(place, plan, backoffLimit));
      return ExitCode.COMPLETE.code();
    }
    work.learnKeptKeys(items, folder);
    work.nameRows(items, folder);
    JobDescription description = describe();
    return run(folder, description, place.create(description, plan, backoffLimit, this));
  }

  private JobDescription describe() {
    return new JobDescription(
            options.items.format(), work.command(), work.settings(), options.job.policy(), reading)
        .forRun();
  }

  private int run(StateFolder folder, JobDescription description, WorkerBackend backend) {
    folderExisted = folder.exists();
    Duration patience = description.handler().maxStopTime().plus(backend.stopOverhead());
    Interruption interruption =
        Interruption.listen(context, patience, () -> exitMessage(folder))
            .draining(description.handler().drain());
    try {
      return interruption
          .runWithExitMessage(() -> openAndRun(folder, description, backend, interruption))
          .code();
    } catch (ChoiceNeededException e) {
      ExitCode code = context.tell(e, verbose);
      if (relaunch.isRelaunched()) {
        context.sayToShell(
            "give the option to the original command, gleaner run --job %s."
                .formatted(folder.job()));
      } else if (job == null) {
        context.sayToShell("add --job %s as well.".formatted(folder.job()));
      }
      return code.code();
    } catch (NoWorkersLeftException e) {
      context.sayError(String.valueOf(e.getMessage()));
      context.sayToShell("what is done is kept. " + toResume(folder));
      return ExitCode.STOPPED.code();
    } catch (GleanerException e) {
      if (opened == null
          || e.kind() != ErrorKind.PERMANENT
          || !(e.getCause() instanceof IOException)) {
        throw e;
      }
      // A file could not be written. The Job can be resumed, as after an interruption.
      ExitCode code = context.tell(e, verbose);
      context.sayToShell("what is done is kept. " + toResume(folder));
      return code.code();
    }
  }

  private ExitCode openAndRun(
      StateFolder folder,
      JobDescription description,
      WorkerBackend backend,
      Interruption interruption) {
    JobName name = folder.job();
    // With configured servers, the folder is empty or another run's until the Job is open, so it is
    // not deleted.
    boolean isNew = !folderExisted && endpoints().isEmpty();
    WorkSources sources = sourcesOf(description, backend.surroundings());
    JobHome home =
        new NamedJobHome(
            locator(),
            name,
            isNew,
            servers ->
                request(
                    servers,
                    rerunOptions(description, backend.workingFolder(), sources),
                    interruption));
    try (MessageList fromQueue = messages;
        JobRun open = JobRun.open(home, backend, interruption.stop)) {
      ForegroundRun run =
          new ForegroundRun(options, context, open, interruption, fromQueue, work.lines(), reports);
      open.adopt(run, description, context.env(), sources, finished.newCommand);
      clientSources.restoreImages(open.files(), sources, run);
      opened = run;
      open.discardOnClose(false);
      try {
        if (job == null) {
          new JobList(context.env(), endpoints())
              .unfinishedTwin(folder, arguments())
              .ifPresent(this::supersede);
        }
        if (name.isGenerated()
            && !description.handler().get(JobSettings.WHEN_NEWER).isEmpty()
            && !Files.exists(open.files().results())) {
          run.delivery.warnOfSkippedOutput();
        }
        RunRecorder recorder = new RunRecorder(this, self, options, relaunch, open.files());
        run.observer = recorder::progress;
        ExitCode code = run.run(workOf(description), () -> resume(name));
        // The results of a detached run have not been shown yet.
        open.discardOnClose(
            code == ExitCode.COMPLETE
                && !relaunch.isDetached()
                && name.isGenerated()
                && !options.items.mayChange());
        return code;
      } catch (GleanerException e) {
        // A client that asks for reports may keep results of its own in a named Job's folder.
        boolean hasClientFiles = reports.areWanted() && !name.isGenerated();
        open.discardOnClose(
            !hasClientFiles
                && (fromQueue == null || !fromQueue.hasItems())
                && !interruption.came()
                && !relaunch.hasDetached(name, context.env())
                && run.isRefused(e));
        if (e instanceof OtherInputException other && options.job.policy().discardsResults()) {
          throw other.withoutResults(name, finished.redo().all(), context.frontEnd());
        }
        throw fromQueue != null && e instanceof OtherInputException other
            ? MessageList.changedLog(other)
            : e;
      }
    }
  }

  /** Keeps the workers of a killed run of the same command from running the same items. */
  private void supersede(JobName twin) {
    if (!parallel.resumes()) {
      context.say(UNFINISHED_RUN_NOTICE.formatted(twin));
    }
    try {
      if (Ownership.elsewhere(folder(twin)).isEmpty()
          && !RemoteLeftovers.in(folder(twin), context.env()).isEmpty()) {
        locator().attach(twin, "run", it -> it.stopLeftovers("the same command runs as a new Job"));
      }
    } catch (GleanerException e) {
      context.say("the workers of job %s may still be running: %s".formatted(twin, e.getMessage()));
    }
  }

  private RunRequest request(JobServers servers, RerunOptions wanted, Interruption interruption) {
    // Starting a new Job under a generated name would run all items a second time.
    require(
        job == null
            || !job.isGenerated()
            || folderExisted
            || servers.summary("run", interruption.stop).isPresent(),
        "There is no job %s to resume: an unnamed job is deleted once it is complete. To run all items again, leave --job out."
            .formatted(job));
    return new GivenList(options, servers.job(), context, interruption::checkEnd, messages)
        .request(servers, "run", wanted, interruption.stop);
  }

  private RerunOptions rerunOptions(
      JobDescription description, Optional<Path> workingFolder, WorkSources sources) {
    return new RerunOptions(
        options.items.mode(),
        description.ledgerSpec(
            InputRule.RAW,
            () -> Optional.ofNullable(job).map(this::folder).flatMap(work::firstItem)),
        workOf(description),
        workingFolder,
        sources,
        finished.newCommand,
        finished.redo(),
        context.frontEnd());
  }

  private WorkSources sourcesOf(JobDescription description, Surroundings around) {
    return WorkSources.of(description, context.env(), around)
        .without(options.results.destinations(context));
  }

  private Work workOf(JobDescription description) {
    return new Work(
        description.handler(),
        description.command(),
        description.reading(context.env()),
        options.items.key,
        options.results.destinations(context));
  }

  /**
   * Asks a backend without starting it. The local one would already report on this machine's size.
   */
  private Surroundings surroundings(BackendOptions place, SlotPlan plan, int backoffLimit) {
    if (place instanceof LocalOptions) {
      return Surroundings.LOCAL;
    }
    try (WorkerBackend backend = place.create(describe(), plan, backoffLimit, this)) {
      return backend.surroundings();
    }
  }

  private void printCommands(Supplier<Surroundings> around) {
    JobDescription description = describe();
    Consumer<ItemCursor> printer = items -> work.print(items, description.order(), context);
    WorkSources sources = job != null ? sourcesOf(description, around.get()) : WorkSources.NONE;
    RerunOptions wanted =
        rerunOptions(description, Optional.of(Path.of("").toAbsolutePath()), sources);
    JobName name = job != null ? job : JobName.generate();
    if (messages != null) {
      messages.reportDryRun(name, locator());
    }
    if (wanted.mode() == RerunOptions.Mode.REPEAT && !wanted.work().comparesTimes()) {
      printer.accept(
          messages != null ? messages.read(false) : options.items.read(context, bytes -> {}));
    } else {
      GivenList list = new GivenList(options, name, context, () -> {}, messages);
      new DryRun(locator(), wanted, list.input(), printer).show(name);
    }
  }

  private String exitMessage(StateFolder folder) {
    ForegroundRun run = opened;
    if (run == null && !folderExisted) {
      return "interrupted before anything was begun.";
    }
    if (run != null && run.ended) {
      // A complete run without a name leaves nothing to resume.
      return "interrupted when the job had ended already."
          + (run.isDiscarded()
              ? ""
              : " Some results, or the --on-end notification, may not have been delivered. Resume"
                  + " with: "
                  + resume(folder.job()));
    }
    return "interrupted; what is done is kept. "
        + (job == null && !parallel.resumes()
            ? "The same command without --job would run all items again. "
            : "")
        + (options.results.toPipe()
            ? "Add the rest of the pipeline again; it will receive all results from the start. "
            : "")
        + toResume(folder);
  }

  /** Returns a sentence that says how the unfinished Job goes on. */
  private String toResume(StateFolder folder) {
    return BatchRun.read(folder)
        .filter(batch -> BatchRun.isInBatchScript(context.env()))
        .map(BatchRun::resumeSentence)
        .orElseGet(() -> options.items.toGoOn(folder) + resume(folder.job()));
  }

  private List<String> arguments() {
    return self.commandLine().getParseResult().originalArgs();
  }

  private String resume(JobName name) {
    Optional<JobName> unnamed = job == null ? Optional.of(name) : Optional.empty();
    List<String> uris = Stream.concat(uris().stream(), options.uris().stream()).toList();
    if (relaunch.isRelaunched()) {
      return CliContext.PROGRAM + " resume " + name + " --run";
    }
    String line = ShellWords.resume(arguments(), unnamed, uris) + options.results.redirection();
    return line.length() <= LONGEST_LINE
        ? line
        : "the same command" + unnamed.map(own -> " with --job " + own).orElse("");
  }
}
