package io.gleaner.worker.cli;

import io.gleaner.command.ArrayIndexUse;
import io.gleaner.command.CommandReading;
import io.gleaner.command.WorkFingerprint;
import io.gleaner.config.JobValues;
import io.gleaner.config.PodEnvironment;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.Installation;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.metrics.MetricsServer;
import io.gleaner.notation.JobName;
import io.gleaner.notation.Quantities;
import io.gleaner.options.Converters;
import io.gleaner.options.HandlerOptions;
import io.gleaner.options.MetricsOptions;
import io.gleaner.options.ParallelTimeout;
import io.gleaner.options.ServerOptions;
import io.gleaner.options.SettingOptions;
import io.gleaner.process.LogLevels;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.report.WorkerLine;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Settings;
import io.gleaner.settings.SettingsCheck;
import io.gleaner.software.Software;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import io.gleaner.worker.choice.FetchingChoice;
import io.gleaner.worker.choice.ProcessChoice;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.classpath.HandlerClassPath;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.NativeLibraryFolder;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.ColumnUse;
import io.gleaner.worker.setup.PreparationWatch;
import io.gleaner.worker.setup.Staying;
import io.gleaner.worker.setup.WorkReporter;
import io.gleaner.worker.setup.WorkerIdentity;
import io.gleaner.worker.setup.WorkerLog;
import io.gleaner.worker.setup.WorkerPlace;
import io.gleaner.worker.setup.WorkerRun;
import io.gleaner.worker.state.WorkerEffect;
import java.io.PrintWriter;
import java.net.URLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code gleaner worker} command, which takes items from a Job's queue and runs a handler for
 * each until the Job ends.
 */
@Command(
    name = "gleaner worker",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true,
    description = "Take items from a Job's queue and run a command or a Java handler for each.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  gleaner worker --job thumbs -- convert {} -resize 200 {.}.png",
      "  gleaner worker --job thumbs --concurrency 4 --item-timeout 5m -- cksum {}",
      "  gleaner worker --job index --handler-classpath app.jar",
      "  gleaner worker --job thumbs --max-items 1 --completions 19 -- cksum {}",
      "",
      "Exit codes: 0 the Job (with --completions, this worker's share) is complete,",
      "1 worker error, 2 usage or configuration error, 3 the Job failed, 75 stopped",
      "gracefully before the Job ended, 143 ended by a signal."
    })
final class WorkerCommand implements Callable<Integer> {
  private static final String MAX_LEASE_VARIABLE = "GLEANER_MAX_LEASE";

  /** How long a worker that cannot start waits at most for a Job to report that to. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(15);

  private final long startNanos = System.nanoTime();
  private final Map<String, String> env;
  private final JobValues values;
  private final TerminationLog terminationLog;
  private final Termination termination;
  private final PrintWriter err;

  @Option(
      names = "--job",
      required = true,
      paramLabel = "NAME",
      description = "Name of the Job to work on.")
  private String job = "";

  @Mixin private final ServerOptions servers = new ServerOptions();

  @Option(
      names = "--orphan-timeout",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "Stop the running commands and exit if Redis has been unreachable for this duration. The worker does the same if the Job has had no coordinator (such as gleaner run) for this duration. Default: no limit if you give --broker and --ledger. A worker that uses the private Redis of a gleaner run exits when that run is over.")
  private @Nullable Duration orphanTimeout;

  @Option(
      names = "--stay",
      description =
          "Do not exit when the Job ends, is suspended or is deleted. Instead, wait until a Job of this name is filled again, retried or resumed.")
  private boolean stay;

  @Mixin private final LaunchOptions launch = new LaunchOptions();

  @Mixin private final ShareOptions share = new ShareOptions();

  @Mixin private final AllocationOptions allocation = new AllocationOptions();

  @Mixin private final MetricsOptions metrics = new MetricsOptions();

  @Mixin private final HandlerOptions handlerOptions = new HandlerOptions();

  @Mixin private final ParallelTimeout timeout = new ParallelTimeout();

  @Option(
      names = "--quiet",
      description =
          "Do not report that the worker has joined a Job or that the Job has succeeded. The worker still prints warnings, failures, the commands' own output and messages about waiting.")
  private boolean quiet;

  @Option(
      names = "--verbose",
      description = "Log debug messages, and print stack traces for errors.")
  boolean verbose;

  WorkerCommand(
      Map<String, String> env,
      TerminationLog terminationLog,
      Termination termination,
      PrintWriter err) {
    this.termination = termination;
    this.err = err;
    this.env = env;
    this.values = new JobValues(env);
    this.terminationLog = terminationLog;
  }

  @Override
  public Integer call() throws InterruptedException {
    NativeLibraryFolder.choose();
    if (verbose) {
      LogLevels.set("io.gleaner", "DEBUG");
    }
    values.requireWholeOptions();
    JobName name = new JobName(job);
    List<Bytes> command = launch.command().orElseGet(this::givenCommand);
    handlerOptions.checkCommand(texts(command), "Give a command after --, or --handler-classpath.");
    applyDefaultColumns();
    Settings typed = handlerOptions.values();
    boolean needsColumns =
        launch.isSeparate() && ColumnUse.dependsOnJob(handlerOptions.settings(), command);
    // Whatever is wrong with any columns is reported before the wait for the real ones.
    check(needsColumns ? typed.with(JobSettings.COLUMNS, true) : typed, command);
    checkOwnOptions();
    if (launch.launched) {
      LogLevels.leaveOutagesToRun();
    }
    if (stay || typed.has(JobSettings.CLASSPATH)) {
      termination.listen(stay);
    }
    return (stay ? stay(name, command, needsColumns) : serveOneJob(name, command, needsColumns))
        .code();
  }

  private ExitCode stay(JobName name, List<Bytes> command, boolean needsColumns)
      throws InterruptedException {
    requireHandler(command);
    // The JDK would serve the resources of a jar that has been replaced since the last Job.
    URLConnection.setDefaultUseCaches("jar", false);
    WorkerIdentity waiter = new WorkerIdentity(name, "", launch.idOrRandom(), endpoints(name));
    return new Staying(waiter, Notices.to(this::say))
        .serve(
            new Staying.Host() {
              @Override
              public Runnable beginWaiting() {
                MetricsServer answering = metrics.serve(() -> "");
                return answering == null ? () -> {} : answering::close;
              }

              @Override
              public ExitCode serveOneJob() throws InterruptedException {
                try {
                  return WorkerCommand.this.serveOneJob(name, command, needsColumns);
                } catch (GleanerException e) {
                  // A database that is down for now is no reason not to restart this worker.
                  throw HandlerClassPath.isFromConstructor(e)
                      ? GleanerException.permanent(String.valueOf(e.getMessage()), e)
                      : e;
                } finally {
                  termination.stopWith(null);
                }
              }

              @Override
              public boolean isStopRequested() {
                return termination.isRequested();
              }
            });
  }

  /** Finds a misspelt handler or program now, and not only when the first Job comes. */
  private void requireHandler(List<Bytes> command) {
    HandlerSettings handling = handlerOptions.settings();
    if (handling.classpath() != null) {
      HandlerClassPath.check(
          handling.classpathEntries().stream().map(Path::of).toList(), handling.handler());
    } else if (!handling.hasSoftware()) {
      ProcessChoice.of(handling.with(JobSettings.COLUMNS, true), command);
    }
  }

  private ExitCode serveOneJob(JobName name, List<Bytes> command, boolean needsColumns)
      throws InterruptedException {
    Settings typed = handlerOptions.values();
    String worker = launch.idOrRandom();
    HandlerSettings handling = fittedSettings(worker);
    ColumnUse columnUse = new ColumnUse(handling, command, Notices.to(this::say));
    ProcessChoice choice =
        choose(needsColumns ? columnUse.withColumns() : handling, command, name, worker);

    WorkerIdentity who = new WorkerIdentity(name, launch.uid, worker, endpoints(name));
    awaitUpdateOfList(who);
    WorkerLog log =
        new WorkerLog(
            name, worker, who.endpoints(), launch.isSeparate() ? notices() : Notices.NONE);
    CommandReading reading =
        launch.isSeparate() && ColumnUse.hasPlaceholders(handling)
            ? CommandReading.of(handling, command, env)
            : CommandReading.NONE;
    if (needsColumns || new ArrayIndexUse(handling, reading, env).isWanted()) {
      JoinWait wait = new JoinWait(log, terminationLog);
      Optional<ColumnRecord> columns = awaitColumns(wait, who, columnUse);
      if (columns.isEmpty()) {
        return wait.codeWithoutRun();
      }
      handling = columnUse.settingsFor(columns.get(), wait.parameters());
      handling =
          new ArrayIndexUse(handling, reading, env).settings(wait.parameters().input()::strict);
      check(typed.with(JobSettings.COLUMNS, handling.columns()), command);
      choice = choose(handling, command, name, worker);
    }
    WorkerPlace place = launch.place(worker, env, allocation.isOnSlurm());
    WorkerRun run =
        new WorkerRun(
            who, place, handling, command, choice, share.maxItems(), launch.batchMillis());
    return start(run, log);
  }

  private void applyDefaultColumns() {
    if (values.givesColumns()
        && launch.isSeparate()
        && ColumnUse.hasPlaceholders(handlerOptions.settings())) {
      handlerOptions.setIfAbsent(JobSettings.COLUMNS, true);
    }
  }

  private void awaitUpdateOfList(WorkerIdentity who) {
    if (values.fillsWith("--update", "--redo-all") && launch.isSeparate() && !stay) {
      new JobContact(who.endpoints().ledgerUri(), who.job(), servers.awaitServers())
          .awaitUpdate(startNanos, Notices.to(this::say));
    }
  }

  /** Returns the Job's columns, or empty if the run is gone. The metrics port answers meanwhile. */
  private Optional<ColumnRecord> awaitColumns(JoinWait wait, WorkerIdentity who, ColumnUse use)
      throws InterruptedException {
    try (MetricsServer answering = metrics.serve(() -> "");
        RedisLedger ledger = serverWait().connect(() -> who.connect("worker"))) {
      return wait.awaitColumns(ledger, orphanDetector(who), use);
    }
  }

  private List<Bytes> givenCommand() {
    if (!values.isCompose()) {
      return handlerOptions.command();
    }
    // Java decodes its own copy of the variables by the image's locale, which may lose characters.
    return new JobValues(Environment.ofThisProcess().toMap())
        .wholeCommand(handlerOptions.decodedCommand())
        .map(words -> words.stream().map(Bytes::utf8).toList())
        .orElseGet(handlerOptions::command);
  }

  private void checkOwnOptions() {
    GleanerException.refuseIf(
        stay && (share.isGiven() || orphanTimeout != null),
        "--stay works until the worker is stopped, so it cannot be combined with --completions, --max-items or --orphan-timeout.");
    GleanerException.refuseIf(
        stay && servers.endpoints(env).isEmpty(),
        "--stay needs servers that outlast a Job: give --broker and --ledger, or set GLEANER_BROKER and GLEANER_LEDGER.");
    share.check();
    allocation.check();
    launch.check();
    GleanerException.refuseIf(
        orphanTimeout != null && orphanTimeout.toSeconds() < 1,
        "--orphan-timeout must be at least 1s; leave it out for no limit.");
  }

  /** Returns the given settings, completed from the environment and fitted to this machine. */
  private HandlerSettings fittedSettings(String worker) {
    timeout.applyTo(handlerOptions);
    applyDefaultMaxLease();
    HandlerSettings given = handlerOptions.settings();
    Optional<String> maxLease = PodEnvironment.read(PodEnvironment.MAX_LEASE, worker, env);
    if (maxLease.isPresent()) {
      given = given.with(JobSettings.MAX_LEASE, Quantities.duration(maxLease.get()));
    }
    GleanerException.refuseIf(
        launch.id == null && !given.send().isEmpty(),
        "--send and --send-input are options of gleaner run, for the workers that it starts on other machines.");
    if (launch.id == null && given.hasSoftware()) {
      Software.check(given.get(JobSettings.SOFTWARE));
    }
    if (handlerOptions.mayShare() && given.resources().isStated()) {
      given = given.withAsManyAsFit();
    }
    return (given.get(JobSettings.SEND_OUTPUT) ? given.sendingOutput() : given)
        .fittedToThisMachine(env, this::say);
  }

  private Optional<OrphanDetector> orphanDetector(WorkerIdentity who) {
    StateFolder joined = servers.endpoints(env).isEmpty() ? StateFolder.of(who.job(), env) : null;
    return OrphanDetector.of(orphanTimeout, who.endpoints(), joined, !launch.isSeparate());
  }

  /** Prepares the host if necessary, and works until the worker ends. */
  private ExitCode start(WorkerRun run, WorkerLog log) throws InterruptedException {
    HandlerSettings handling = run.handling();
    Optional<OrphanDetector> detector = orphanDetector(run.who());
    PreparationWatch preparation = new PreparationWatch();
    if (handling.needsPreparation()) {
      preparation.listen(launch.launched);
    }
    ExitCode code =
        run.run(
            serverWait(),
            System.err,
            preparation,
            /* leavesHostOut= */ launch.checkScript && handling.isPython(),
            (running, handler, ledger) -> {
              if (launch.isSeparate()) {
                Optional<ExitCode> instead =
                    stay
                        ? Optional.empty()
                        : new JoinWait(log, terminationLog)
                            .awaitRound(ledger, orphanDetector(run.who()));
                if (instead.isPresent()) {
                  return instead.get();
                }
                Installation.of(env)
                    .ifPresent(here -> running.tell(new InstallationCheck(here, ledger)));
                running.tell(
                    new ColumnUse(handling, run.command(), Notices.to(this::say))
                        .batchNotice(ledger.streams()));
                WorkReporter reporter =
                    new WorkReporter(
                        run,
                        ledger.streams(),
                        values,
                        () -> fingerprint(run, values)::compute,
                        Notices.to(this::say));
                running.tell(reporter);
                ledger.subscribe(reporter);
              }
              return work(running, handling, handler, ledger, detector, log);
            });
    // Only a worker that has never joined its Job has yet to say why it ends.
    log.ended(
        (code == ExitCode.STOPPED ? "Stopped" : "The Job has ended")
            + " while this host was being prepared.");
    return code;
  }

  private static void check(Settings settings, List<Bytes> command) {
    SettingsCheck.run(settings, texts(command), Naming.FLAG, SettingOptions::refuse);
  }

  private static List<String> texts(List<Bytes> command) {
    return command.stream().map(Bytes::text).toList();
  }

  private void say(String sentence) {
    err.println("gleaner worker: " + sentence);
  }

  private Notices notices() {
    return Notices.to(this::say, quiet ? routine -> {} : this::say);
  }

  private ServerWait serverWait() {
    Notices notices = Notices.to(this::say);
    return stay ? Staying.endlessWait(notices) : new ServerWait(servers.awaitServers(), notices);
  }

  private static WorkFingerprint fingerprint(WorkerRun run, JobValues values) {
    CommandReading reading = CommandReading.of(run.handling(), run.command(), values.env());
    return new WorkFingerprint(run.handling(), run.command(), reading, values.image());
  }

  private RedisLedger connect(JobName name, String clientName) {
    return serverWait()
        .connect(() -> RedisLedgers.connect(endpoints(name).ledgerUri(), name.value(), clientName));
  }

  private ProcessChoice choose(
      HandlerSettings handling, List<Bytes> command, JobName name, String worker) {
    Supplier<RedisLedger> files = () -> connect(name, "gleaner-files-" + worker);
    return handling.hasSoftware()
        ? new SoftwareChoice(handling, command, relocated -> choose(handling, relocated, files))
        : choose(handling, command, files);
  }

  private ProcessChoice choose(
      HandlerSettings handling, List<Bytes> command, Supplier<RedisLedger> files) {
    ProcessChoice choice =
        FetchingChoice.isNeeded(handling, launch.attempts != null)
            ? new FetchingChoice(handling, command, files)
            : ProcessChoice.of(handling, command);
    return launch.checkScript ? ScriptCheck.after(choice, handling, command) : choice;
  }

  /** The workers of a run ignore the variable, because the run chooses their leases. */
  private void applyDefaultMaxLease() {
    String value = env.getOrDefault(MAX_LEASE_VARIABLE, "");
    if (launch.uid.isEmpty() && !value.isEmpty()) {
      GleanerException.refuseIf(
          !Quantities.isDuration(value),
          "%s must be a duration such as 3m, not '%s'.".formatted(MAX_LEASE_VARIABLE, value));
      handlerOptions.setIfAbsent(JobSettings.MAX_LEASE, Quantities.duration(value));
    }
  }

  /** Tells the run, if one has started this worker, what kind of error ends it. */
  void reportExit(Exception error) {
    ExitCause cause = ExitCause.of(error);
    terminationLog.write(withCause(WorkerRun.sentence(error), cause));
    if (launch.launched && !allocation.isOnSlurm()) {
      err.println(new WorkerLine.Exit(cause).line());
    }
  }

  /** A run on Slurm reads the cause from the termination log, which elsewhere is for people. */
  private String withCause(String sentence, ExitCause cause) {
    return allocation.isOnSlurm() ? new WorkerLine.Exit(cause).line() + "\n" + sentence : sentence;
  }

  /**
   * Tells whoever follows the Job about a usage error, unless a run or a cluster shows it. The
   * options may have been parsed only in part.
   */
  void reportMisconfiguration(String sentence) {
    if (job.isEmpty() || !launch.uid.isEmpty() || env.containsKey(TerminationLog.VARIABLE)) {
      return;
    }
    Duration timeout = Collections.min(List.of(servers.awaitServers(), REPORT_TIMEOUT));
    try {
      servers
          .endpoints(env)
          .ifPresent(it ->
              new JobContact(it.ledgerUri(), new JobName(job), timeout)
                  .reportMisconfiguration(sentence));
    } catch (GleanerException | CompletionException e) {
      // The error has been printed, and a second one would only distract from it.
    }
  }

  private ExitCode work(
      Worker running,
      HandlerSettings handling,
      Handler handler,
      RedisLedger ledger,
      Optional<OrphanDetector> detector,
      WorkerLog log)
      throws InterruptedException {
    running.tell(log);
    ledger.subscribe(log);
    CompletableFuture<ExitCode> ended = new CompletableFuture<>();
    allocation.applyTo(running, handling.warnSignal());
    StopSignals signals = new StopSignals(running, handler, handling, terminationLog, log, ended);
    signals.listen(launch.launched, termination);
    // An outage must not count towards the back-off limit of a run's workers.
    ExitCode unanswered = launch.uid.isEmpty() ? ExitCode.ERROR : ExitCode.STOPPED;
    detector.ifPresent(it -> signals.watch(it, ledger, unanswered));
    ExitCode code = ExitCode.ERROR;
    try (MetricsServer metricsServer =
        metrics.serve(() -> new WorkerMetrics(running.info(), running.failedItems()).text())) {
      share.check(ledger);
      WorkerEffect.Exit end = running.run();
      code = share.exitCode(end.code(), running.itemsDone(), ledger);
      // Write the message before completing "ended", because the shutdown hook then halts the
      // process.
      terminationLog.write(withCause(end.sentence(), end.cause()));
      if (end.code() == ExitCode.COMPLETE) {
        log.completed(end.sentence());
      } else {
        log.ended(end.sentence());
      }
      if (launch.isSeparate()
          && (end.code() == ExitCode.COMPLETE || end.code() == ExitCode.JOB_FAILED)) {
        summarize(ledger, log);
      }
      return code;
    } catch (GleanerException e) {
      terminationLog.write(String.valueOf(e.getMessage()));
      throw e;
    } finally {
      ended.complete(code);
    }
  }

  private void summarize(RedisLedger ledger, WorkerLog log) {
    boolean withAdvice = !values.isCompose() && !env.containsKey(TerminationLog.VARIABLE);
    try {
      ledger
          .summary()
          .filter(JobSnapshot::ended)
          .ifPresent(end -> log.summarize(end, withAdvice, stay));
    } catch (GleanerException e) {
      // A run's embedded servers may have ended with its Job, and that run has its own summary.
    }
  }

  private Endpoints endpoints(JobName name) {
    return servers
        .endpoints(env)
        .or(() -> EmbeddedRun.endpoints(StateFolder.of(name, env)))
        .orElseThrow(() ->
            GleanerException.configuration(
                ("No servers for Job '%s': give --broker and --ledger (or GLEANER_BROKER and"
                        + " GLEANER_LEDGER), or start the Job here with 'gleaner run --job %s'.")
                    .formatted(name, name)));
  }
}
