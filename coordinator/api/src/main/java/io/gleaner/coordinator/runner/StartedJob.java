package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.CloseStack;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.ItemCancellation;
import io.gleaner.coordinator.control.JobDeletion;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.NamedJobHome;
import io.gleaner.coordinator.control.Rerun;
import io.gleaner.coordinator.control.RerunDecision;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.StoredInputRules;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.RateChange;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunEnd;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.lifecycle.ScaleClient;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.revision.OutputClashes;
import io.gleaner.coordinator.spi.CarriedError;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.coordinator.spi.JobHandle;
import io.gleaner.coordinator.spi.ResultBatches;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.transfer.FileSender;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.Provenance;
import io.gleaner.notation.JobName;
import io.gleaner.placeholder.NumericHeader;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.report.WorkerLine;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The handle of a Job that this JVM runs. It takes its {@link JobRun} to the end on a thread. */
final class StartedJob implements JobHandle, LoggedResults.Source {
  private static final String ROLE = "run";
  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  /** How long closing waits for a thread that it has interrupted. */
  private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(20);

  /**
   * The open Jobs, by state folder. A second handle must share their files, because closing a file
   * releases all locks that the process has on it.
   */
  private static final Map<Path, StartedJob> OPEN = new ConcurrentHashMap<>();

  private static final Set<Path> CLAIMED = ConcurrentHashMap.newKeySet();

  private final JobRun run;
  private final Owner owner;
  private final StopSignal stop;
  private final CloseStack resources;
  private final ScaleClient scaler;
  private final Consumer<Throwable> supervisor;
  private volatile @Nullable Task task;

  private StartedJob(
      JobRun run,
      Owner owner,
      StopSignal stop,
      CloseStack resources,
      Consumer<Throwable> supervisor) {
    this.supervisor = supervisor;
    this.run = run;
    this.owner = owner;
    this.stop = stop;
    this.resources = resources;
    this.scaler = ScaleClient.of(run.session());
  }

  /**
   * Opens the Job and begins to run it.
   *
   * @param given the Job's name, or null for a temporary Job
   */
  static StartedJob start(
      JobLocator locator,
      @Nullable JobName given,
      JobDescription description,
      Items items,
      @Nullable MessageList messages,
      RerunOptions options,
      WorkerBackend backend,
      Runnable afterClose,
      Consumer<JobSnapshot> progress) {
    CompletableFuture<Throwable> death = new CompletableFuture<>();
    StartedJob job =
        DaemonThreads.supervised(
            death::complete,
            () ->
                open(
                    locator,
                    given,
                    description,
                    items,
                    messages,
                    options,
                    backend,
                    afterClose,
                    progress,
                    death));
    var _ =
        death.thenAccept(error ->
            job.run.fail(
                GleanerException.permanent(
                    "The run has stopped because one of its threads has died of " + error, error)));
    return job;
  }

  private static List<String> checkFirst(
      JobDescription description, Bytes first, StoredInputRules stored) {
    HandlerSettings handler = description.handler();
    if (description.format() == ItemFormat.CSV && !handler.isStream()) {
      NumericHeader.check(
          handler.textsWithPlaceholders(description.command()), first, stored::areStrict);
    }
    return handler.checkFirst(description.command(), first, stored::areStrict);
  }

  private static StartedJob open(
      JobLocator locator,
      @Nullable JobName given,
      JobDescription description,
      Items items,
      @Nullable MessageList messages,
      RerunOptions options,
      WorkerBackend backend,
      Runnable afterClose,
      Consumer<JobSnapshot> progress,
      CompletableFuture<Throwable> death) {
    Caller caller = locator.caller();
    JobName name = given != null ? given : JobName.generate();
    items
        .first()
        .ifPresent(first ->
            checkFirst(description, first, new StoredInputRules(locator, given))
                .forEach(caller::say));
    items
        .preview()
        .ifPresent(source -> source.check(description.handler().needs()).forEach(caller::say));
    items
        .preview()
        .ifPresent(source ->
            OutputClashes.refuse(description.handler(), description.command(), source::items));
    FileSender.check(description.handler().send());
    StateFolder folder = locator.folder(name);
    CloseStack resources = claim(folder);
    try {
      StopSignal stop = new StopSignal();
      boolean isNew = !folder.exists();
      resources.add(afterClose);
      if (messages != null) {
        resources.add(messages::close);
      }
      Rerun rerun =
          new Rerun(
              options, messages != null ? messages : new GivenItems(items, caller), null, stop);
      JobHome home =
          new NamedJobHome(
              locator, name, isNew, servers -> rerun.request(servers, ROLE, QueueType.QUORUM));
      JobRun run = JobRun.open(home, backend, stop);
      resources.add(run::close);
      // A new Job that fails to start leaves nothing behind.
      run.discardOnClose(isNew && run.session().opened().created());
      Owner owner =
          new Owner(caller, items, messages, run.session(), rerun, options.mode(), progress);
      run.adopt(owner, description, caller.env(), options.sources(), options.newCommand());
      run.start(owner);
      run.discardOnClose(given == null);

      StartedJob job = new StartedJob(run, owner, stop, resources, death::complete);
      resources.add(
          () -> job.stopRun(description.handler().maxStopTime().plus(backend.stopOverhead())));
      job.begin();
      OPEN.put(folder.path(), job);
      resources.add(() -> OPEN.remove(folder.path()));
      return job;
    } catch (RuntimeException | Error e) {
      try (resources) {
        throw e;
      }
    }
  }

  /**
   * Keeps the rest of this program from running or filling a Job, until the returned stack is
   * closed.
   */
  static CloseStack claim(StateFolder folder) {
    GleanerException.refuseIf(
        !CLAIMED.add(folder.path()),
        "Job %s is already open in this program: close it first, or attach to it."
            .formatted(folder.job()));
    CloseStack resources = new CloseStack();
    resources.add(() -> CLAIMED.remove(folder.path()));
    return resources;
  }

  /** Returns the Job that this JVM runs in a state folder, if there is one. */
  static Optional<StartedJob> openIn(StateFolder folder) {
    return Optional.ofNullable(OPEN.get(folder.path()));
  }

  private void begin() {
    task =
        DaemonThreads.supervised(
            supervisor, () -> Task.start("gleaner-job-" + name(), this::execute));
  }

  private void execute() {
    try {
      RunEnd end = run.runToEnd(owner);
      while (!end.job().ended()) {
        // Unless the run was stopped, a retry has reopened the Job just as it ended.
        stop.goOnOrThrow(Duration.ZERO);
        end = run.runAgain(owner);
      }
    } catch (GleanerException e) {
      if (e instanceof OtherInputException other && run.session().spec().discardsResults()) {
        JobSession session = run.session();
        boolean isOpenRedo = RerunDecision.isUnfinishedRedo(session.summary());
        throw other.withoutResults(session.job(), isOpenRedo, FrontEnd.JAVA);
      }
      if (owner.messages == null) {
        run.discardIfUnsortable(e);
      }
      throw owner.withWorkerError(e);
    }
    requireAllResults(run.findGap());
    run.noteShown(/* all= */ true);
    if (run.session().summary().view().phase() == Phase.COMPLETE) {
      run.requireOneWork();
    }
    if (owner.messages != null) {
      owner.messages.requireNoneOversized();
    }
    requireSameWork(run.session(), run.session().summary());
  }

  /** Throws if a complete Job's results {@linkplain Provenance#needsChoice need a choice}. */
  static void requireSameWork(JobSession session, JobSnapshot end) {
    Provenance work = session.provenance();
    GleanerException.refuseIf(
        end.view().phase() == Phase.COMPLETE && work.needsChoice(end.spec()),
        work.notice(end.job(), FrontEnd.JAVA).orElse(""));
  }

  /** Throws if some results are missing. */
  static void requireAllResults(ResultGap gap) {
    if (!gap.isEmpty()) {
      throw GleanerException.configuration(gap.describe());
    }
  }

  @Override
  public String name() {
    return run.session().job().value();
  }

  @Override
  public JobSnapshot summary() {
    return session().summary();
  }

  @Override
  public Optional<StandstillReport> standstill() {
    return run.standstills().diagnose(session().summary());
  }

  @Override
  public ResultBatches results(boolean inInputOrder) {
    requireOpen();
    return new LoggedResults(this, inInputOrder);
  }

  @Override
  public String currentUid() {
    return session().uid();
  }

  @Override
  public <T> T read(Function<LedgerReading, T> question) {
    return session().read(question);
  }

  String uid() {
    return run.session().uid();
  }

  @Override
  public ResultLog log() {
    requireOpen();
    return run.results().log();
  }

  @Override
  public Map<Long, String> errorOutput(Set<Long> indexes) {
    return LoggedResults.errorOutput(session(), run.results().log(), indexes);
  }

  @Override
  public Task writer() {
    return Objects.requireNonNull(task);
  }

  @Override
  public Optional<JobSnapshot> await(Duration timeout) throws InterruptedException {
    requireOpen();
    try {
      return writer().await(timeout) ? Optional.of(summary()) : Optional.empty();
    } catch (GleanerException | CarriedError e) {
      requireOpen();
      throw e;
    }
  }

  @Override
  public void suspend() {

    if (!session().summary().ended()) {
      session().suspend(true);
    }
  }

  @Override
  public void suspendAfterRunningItems() {
    session().drain();
  }

  @Override
  public void cancel() {
    session().cancel();
  }

  @Override
  public void cancelItems(List<Long> indexes) {
    ItemCancellation.of(session(), indexes);
  }

  @Override
  public void resume() {
    session().suspend(false);
  }

  @Override
  public void setRate(RateChange change) {
    change.applyTo(session());
  }

  @Override
  public void scale(int parallelism) {
    requireOpen();
    scaler.scale(parallelism);
  }

  @Override
  public synchronized void retry() {

    if (!writer().isDone() && !session().summary().ended()) {
      session().retry();
      if (!session().summary().ended()) {
        return;
      }
    }
    writer().join(FOREVER);
    var end = session().summary();
    if (end.failed() > 0 || end.view().phase() != Phase.COMPLETE) {
      run.reopen();
      begin();
    }
  }

  @Override
  public void delete() {
    boolean exists = JobDeletion.stop(session());
    run.discardOnClose(exists);
    close();
    if (exists && !run.isDiscarded()) {
      throw GleanerException.permanent(
          "Job %s has stopped, but could not be deleted. Attach to it and call delete() again."
              .formatted(name()));
    }
  }

  @Override
  public void close() {
    stop.request();
    // The caller's interrupt would close the files that are still to be written.
    boolean interrupted = Thread.interrupted();
    try {
      resources.close();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Synchronized, so that a retry that is under way has begun its task or given up. */
  private synchronized void stopRun(Duration timeout) {
    if (!writer().join(timeout)) {
      run.killWorkers();
      writer().interrupt();
      writer().join(INTERRUPT_TIMEOUT);
    }
    run.endFiller(Duration.ofSeconds(1));
  }

  private JobSession session() {
    requireOpen();
    return run.session();
  }

  private void requireOpen() {
    if (stop.requested()) {
      throw new IllegalStateException("Job " + name() + " is closed.");
    }
  }

  /**
   * Supplies the caller's items, passes the run's reports to the caller, and remembers the last
   * error of a worker.
   */
  private static final class Owner implements RunOwner {

    private final Caller caller;
    private final Items items;
    private final @Nullable MessageList messages;
    private final JobSession session;
    private final Rerun rerun;
    private final RerunOptions.Mode mode;
    private final Consumer<JobSnapshot> progress;
    private volatile String workerError = "";

    Owner(
        Caller caller,
        Items items,
        @Nullable MessageList messages,
        JobSession session,
        Rerun rerun,
        RerunOptions.Mode mode,
        Consumer<JobSnapshot> progress) {
      this.rerun = rerun;
      this.mode = mode;
      this.caller = caller;
      this.items = items;
      this.messages = messages;
      this.session = session;
      this.progress = progress;
    }

    @Override
    public ItemSource openInput(JobFiles files) {
      if (messages != null) {
        return messages.open(session, files);
      }
      return isPlanned()
          ? new Spool(files.items())
          : items.open(files.items(), JobParameters.inputRule(session.spec().parameters()), caller);
    }

    @Override
    public Results openResults(JobFiles files) {
      return Results.open(files, files.results());
    }

    @Override
    public boolean comparesInput() {
      return !isPlanned();
    }

    @Override
    public boolean isPlanned() {
      return rerun.isPlanned();
    }

    @Override
    public boolean hasComparedFiles() {
      return rerun.hasComparedFiles();
    }

    @Override
    public boolean refreshes() {
      return mode == RerunOptions.Mode.REFRESH;
    }

    @Override
    public void progress(JobSnapshot job, OptionalLong total) {
      progress.accept(job);
    }

    @Override
    public FrontEnd frontEnd() {
      return FrontEnd.JAVA;
    }

    @Override
    public void notice(String sentence) {
      if (WorkerLine.parse(sentence) instanceof WorkerLine.Message message) {
        workerError = message.text();
      }
      caller.say(sentence);
    }

    /** The command line prints the worker's error above the run's; an exception must carry both. */
    GleanerException withWorkerError(GleanerException error) {
      return workerError.isEmpty() || error.kind() != ErrorKind.CONFIGURATION
          ? error
          : GleanerException.configuration(
              workerError + " " + GleanerException.messageFor(FrontEnd.JAVA, error), error);
    }
  }
}
