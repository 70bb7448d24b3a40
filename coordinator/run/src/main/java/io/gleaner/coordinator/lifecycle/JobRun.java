package io.gleaner.coordinator.lifecycle;

import io.gleaner.command.Code;
import io.gleaner.command.CommandReading;
import io.gleaner.command.WorkFingerprint;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.CloseStack;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.CheckpointPlaces;
import io.gleaner.coordinator.job.files.FolderLead;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.JobNotes;
import io.gleaner.coordinator.job.files.KeptSuspension;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.job.sources.Expectations;
import io.gleaner.coordinator.job.sources.SlurmVariables;
import io.gleaner.coordinator.job.sources.SourceWatch;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.lifecycle.leftovers.Leftovers;
import io.gleaner.coordinator.lifecycle.notify.EndNotice;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.collect.ResultCheck;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.results.output.LogCopy;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.PlaceRecorder;
import io.gleaner.coordinator.results.place.PrintedRecord;
import io.gleaner.coordinator.revision.InputStamper;
import io.gleaner.coordinator.revision.NamedFileStamper;
import io.gleaner.coordinator.revision.RepeatedJob;
import io.gleaner.coordinator.revision.SkippedResults;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.coordinator.standstill.FactReader;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.platform.ExpectedVariables;
import io.gleaner.platform.OperatingSystem;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The life of a Job in the process that runs it, for the command line, the Java API and the
 * manifest service alike. A caller takes these steps, and supplies only a {@link JobHome} and a
 * {@link RunOwner}:
 *
 * <ol>
 *   <li>{@link #open} prepares the backend, gets the servers, and creates or finds the Job.
 *   <li>{@link #adopt} checks that the run continues what earlier runs began. An applied Job skips
 *       this step, because its object cannot change in that way.
 *   <li>{@link #start} takes the lead, and opens the results and the input.
 *   <li>{@link #runToEnd} fills the Job, runs its workers and collects its results.
 *   <li>{@link #tellEnd} sends the end notification, if there is one.
 *   <li>{@link #close} keeps or deletes the Job, and releases everything in reverse order.
 * </ol>
 *
 * <p>A process that starts no workers uses {@link #openToFill}, {@link #startFilling} and {@link
 * #follow} instead of the first four steps.
 *
 * <p>One thread at a time takes the steps. Any thread may use the session, ask for progress and
 * kill the workers.
 */
public final class JobRun implements AutoCloseable {
  private static final String NOT_STARTED = "the run has not started";
  private static final String ENGINE_NOTICE =
      "the command calls %s run, whose containers may keep running after a timeout or Ctrl-C, and whose memory is not measured. Use --container IMAGE to let Gleaner start and stop them.";
  private static final WorkerBackend NO_WORKERS =
      (job, listener) -> {
        throw new IllegalStateException("Job " + job.name() + " was opened only to be filled.");
      };

  private final JobHome home;
  private final WorkerBackend backend;
  private final RunPipeline pipeline;
  private final CloseStack resources;
  private final CloseStack inputAndResults = new CloseStack();

  /** Whether closing deletes the Job and its state folder. */
  private final AtomicBoolean discard;

  private @Nullable JobDescription adopted;
  private @Nullable SourceCheck sourceCheck;
  private boolean acceptsChanges;
  private CommandReading reading = CommandReading.NONE;
  private Map<String, String> env = Map.of();
  private @Nullable ItemSource input;
  private volatile @Nullable Results results;

  /** The Job's state when the run started or reopened it. */
  private @Nullable JobSnapshot found;

  private JobRun(
      JobHome home,
      WorkerBackend backend,
      RunPipeline pipeline,
      CloseStack resources,
      AtomicBoolean discard) {
    this.home = home;
    this.backend = backend;
    this.pipeline = pipeline;
    this.resources = resources;
    this.discard = discard;
  }

  /**
   * Creates the Job, or finds it in the ledger. The run closes the backend, also if opening fails.
   * A Job whose home is new is discarded on closing, until {@link #discardOnClose} says otherwise.
   *
   * @param stop ends the run before the Job has ended
   */
  public static JobRun open(JobHome home, WorkerBackend backend, StopSignal stop) {
    AtomicBoolean discard = new AtomicBoolean(home.isNew());
    CloseStack resources = new CloseStack();
    resources.add(() -> {
      if (discard.get()) {
        home.forget();
      }
    });
    resources.add(backend::close);
    try {
      backend.prepare(home.job(), stop);
      JobHome.Servers servers = home.connect(backend, stop);
      resources.add(servers::close);
      QueueAccess queue = servers.queue();
      resources.add(queue::close);
      JobSession session = servers.open(queue);
      resources.add(session::close);
      StandstillWatch standstills =
          new StandstillWatch(
              new FactReader(session.calls(), () -> QueueState.read(servers::queue), job -> ""),
              session.notices());
      standstills.keepQuietAbout(ExplainedCauses.ofFill());
      resources.add(standstills::close);
      RunPipeline pipeline =
          new RunPipeline(
              queue, session, servers.locate(session), standstills, servers.endWithRun(), stop);
      return new JobRun(home, backend, pipeline, resources, discard);
    } catch (RuntimeException | Error e) {
      try (resources) {
        throw e;
      }
    }
  }

  /** Opens a Job like {@link #open}, for a process that leaves starting the workers to others. */
  public static JobRun openToFill(JobHome home, StopSignal stop) {
    return open(home, NO_WORKERS, stop);
  }

  /**
   * Makes sure that the results of earlier runs are not taken for those of this one, and marks the
   * state folder as being in use until the run is closed. Throws a configuration error if the
   * results were made in another folder, or from other sources.
   *
   * @param newCommand whether the user accepts such changes
   */
  public void adopt(
      RunOwner owner,
      JobDescription description,
      Map<String, String> env,
      WorkSources sources,
      boolean newCommand) {
    resources.add(() -> leave(owner));
    pipeline.send(description.handler().send());
    pipeline.watchOutputs(description.handler(), description.command());
    sizeItemsBy(description.handler());
    reading = description.reading(env);
    reading.code().get(0).containerEngine().map(ENGINE_NOTICE::formatted).ifPresent(owner::notice);
    JobNotes notes = files().notes();
    backend.workingFolder().ifPresent(here -> files().runIn(here.toString(), newCommand, notes));
    boolean checkpoints =
        CheckpointPlaces.record(
            files(),
            session().spec().lineage(files().uid()),
            description.handler(),
            owner.notices());
    JobSnapshot job = session().summary();
    SlurmVariables script = new SlurmVariables(description, env);
    List<String> advice = backend.adviceOn(script, owner.naming());
    if (!advice.isEmpty() && !job.ended()) {
      owner.notice(String.join("\n  ", advice));
    }
    if (!job.ended() && description.handler().usesContainer()) {
      List<String> variables = new Expectations(description, env).variables();
      if (!variables.isEmpty()) {
        owner.notice(
            ExpectedVariables.lackedBy("containers", variables).forUserOf(owner.frontEnd()));
      }
    }
    sourceCheck = new SourceCheck(files(), job.spec(), description, sources, owner);
    boolean hasCheckpoints =
        checkpoints && (backend.workingFolder().isEmpty() || CheckpointPlaces.areAnyHere(files()));
    SourceWatch edits = sourceCheck.begin(session(), hasCheckpoints, newCommand, notes);
    notes.write();
    if (!PythonHandler.isPickled(description.handler().handler())) {
      workWatch()
          .beginRun(
              new WorkFingerprint(description.handler(), description.command(), reading, ""),
              newCommand);
    }
    String container = description.handler().values().getOrNull(JobSettings.CONTAINER);
    pipeline.watchSources(edits, container != null ? container : backend.surroundings().image());
    LastSeen.remove(files().folder());
    BatchRun.record(files().folder(), env, BatchRun.Stage.BEGUN);
    adopted = description;
    this.env = env;
    acceptsChanges = newCommand;
  }

  /**
   * Throws a configuration error if the work has changed while the items ran. Call it when the
   * results of a complete Job have been delivered.
   */
  public void requireOneWork() {
    if (sourceCheck != null) {
      sourceCheck.requireOneWork(session().summary());
    }
  }

  /**
   * Waits until this process leads the Job, and opens the results and the input. Returns the state
   * in which it found the Job.
   */
  public JobSnapshot start(RunOwner owner) {
    lead();
    Optional<Work> work = Optional.ofNullable(adopted).map(it -> workOf(it, owner));
    Results opened = openLog(owner);
    work.ifPresent(it -> refuseEmptyResults(it, owner));
    work.ifPresent(it -> compareFiles(it, owner));
    addDestinations(owner, opened);
    if (adopted != null) {
      stopEarlierWorkers(owner);
    }
    if (owner.extendsInput() && !session().opened().created()) {
      pipeline.unseal();
    }
    JobSnapshot job = session().summary();
    if (!job.ended()) {
      work.ifPresent(it -> stampFiles(it, owner));
    }
    found = job;
    owner.found(job);
    if (input == null && (!job.ended() || owner.comparesInput())) {
      openInput(owner);
    }
    return job;
  }

  /**
   * Fills the Job, keeps its workers running and collects its results, until the Job has ended or
   * the run is stopped. An error is thrown only after all workers have ended. If the Job had ended
   * already, only its results are collected and shown.
   */
  public RunEnd runToEnd(RunOwner owner) {
    JobSnapshot before = Objects.requireNonNull(found, NOT_STARTED);
    RunEnd end = before.ended() ? showEnded(owner, before) : work(owner, backend);
    if (!pipeline.isStopped()) {
      workWatch().finish(owner);
    }
    return end;
  }

  private RunEnd showEnded(RunOwner owner, JobSnapshot before) {
    compareInput(owner);
    pipeline.reportUncomparedImage(owner);
    if (home.isApplied()) {
      JobSnapshot end = pipeline.awaitWorkers(backend, owner);
      Collector.showNow(session(), results());
      return new RunEnd(end, /* shown= */ true);
    }
    return withoutFalseSuccesses(
        new RunEnd(before, Collector.showAll(session(), results())), owner);
  }

  private RunEnd withoutFalseSuccesses(RunEnd end, RunOwner owner) {
    if (pipeline.isStopped()) {
      return end;
    }
    FalseSuccesses wrong = falseSuccesses(owner);
    wrong.retract(results().log(), () -> Collector.collectNow(session(), results()));
    // The collector retracts too, if outputs clash.
    RunEnd checked = new RunEnd(session().afterRetractions(end.job()), end.shown());
    if (!home.isApplied()) {
      wrong.requireNoneLeft(checked.job());
    }
    return checked;
  }

  private FalseSuccesses falseSuccesses(RunOwner owner) {
    return new FalseSuccesses(session(), files(), owner.frontEnd());
  }

  /**
   * Gives a sink the stored and the coming results, except failures that are being retried. Call it
   * between {@link #start} and {@link #runToEnd}.
   */
  public void reportResultsTo(ResultSink sink) {
    Collector.notePutBack(session(), results());
    results().deliverTo(LogCopy.reporting(results().log(), sink));
  }

  /** Continues after {@link #runToEnd}, when another thread or process has reopened the Job. */
  public RunEnd runAgain(RunOwner owner) {
    pipeline.refresh();
    return work(owner, backend);
  }

  /** Puts all failed items of a Job that has ended back, and prepares another {@link #runToEnd}. */
  public void reopen() {
    pipeline.putBackFailed();
    pipeline.refresh();
    found = session().summary();
  }

  /** Waits until this process leads the Job, opens the input, and returns the input's filler. */
  public Filler startFilling(RunOwner owner) {
    pipeline.standstills().start();
    lead();
    openInput(owner);
    Filler filler = pipeline.filler(input(), owner.notices());
    owner.itemKind().ifPresent(filler::recordColumns);
    return filler;
  }

  /**
   * Waits until this process leads the Job, and returns a filler, for a caller that only publishes
   * items and has nothing to do with the results.
   */
  public Filler startFilling(ItemSource items, Notices notices) {
    session().lead();
    return pipeline.filler(items, notices);
  }

  /**
   * Opens the results after {@link #startFilling(RunOwner)}, and returns a clause about those that
   * are out of date. If the results cannot be opened, as when their file holds those of an earlier
   * Job, a Job that was just created is deleted again.
   *
   * @param work what the workers do, if it is known and they use this process's folder. Only then
   *     are the items' files compared and recorded.
   * @param accepts whether the user keeps results that are out of date
   */
  public Optional<String> startFollowing(RunOwner owner, Optional<Work> work, boolean accepts) {
    if (session().summary().ended()) {
      compareInput(owner);
    }
    try {
      Results opened = openLog(owner);
      Optional<String> stale =
          work.flatMap(it -> RepeatedJob.findStale(session(), files(), opened, it, accepts));
      addDestinations(owner, opened);
      work.filter(_ -> !session().summary().ended()).ifPresent(it -> stampFiles(it, owner));
      return stale;
    } catch (RuntimeException e) {
      if (session().opened().created()) {
        pipeline.deleteJob();
      }
      throw e;
    }
  }

  /**
   * Fills the Job and collects its results like {@link #runToEnd}, after {@link #startFollowing}.
   *
   * @param workers watches the workers that others keep running
   */
  public RunEnd follow(RunOwner owner, WorkerBackend workers) {
    return work(owner, workers);
  }

  /**
   * Records that this run has reached its end and printed the results, which an update then skips.
   */
  public void noteShown(boolean all) {
    files().noteShown(results().bytes());
    if (all && !pipeline.ownsServers() && !results().isIncomplete()) {
      PrintedRecord.store(session());
    }
  }

  /** Closes the input and the results, which completes the files that results are written to. */
  public void finish() {
    inputAndResults.close();
  }

  /**
   * Completes the results of a Job that has ended, and then sends its end notification unless an
   * earlier run has done so. Returns false if it could not be delivered.
   */
  public boolean tellEnd(EndListener listener, StopToken stop, Notices notices) {
    finish();
    files().folder().requireNotReplaced();
    session().announceCollecting(/* hasOpenFiles= */ false);
    return new EndNotice(listener, stop, notices).tell(session());
  }

  /** Sets whether {@link #close} deletes an adopted Job and its state folder, or keeps them. */
  public void discardOnClose(boolean wanted) {
    discard.set(wanted);
  }

  /**
   * Discards a Job that this run has created if an error has refused its list during sorting.
   * Nothing has run, and the Job would refuse a corrected option or list.
   */
  public void discardIfUnsortable(GleanerException error) {
    if (error.kind() != ErrorKind.CONFIGURATION
        || !session().spec().sortsItems()
        || !session().opened().created()
        || files().haveEarlier()
        || session().spec().hasLineage()
        || session().summary().mark() > 0) {
      return;
    }
    if (adopted != null) {
      discard.set(true);
    } else {
      pipeline.deleteJob();
    }
  }

  /** Returns whether the Job is deleted on closing, or has been. */
  public boolean isDiscarded() {
    return discard.get();
  }

  @Override
  public void close() {
    try (resources) {
      finish();
    }
  }

  /** Returns whether the adopted command looks as if it adds items to its Job. */
  public boolean mayAddItems() {
    return reading.variables().contains("GLEANER_MORE");
  }

  /** Returns whether the adopted command starts containers itself, whose memory is not measured. */
  public boolean callsEngine() {
    return reading.ownCode().stream().map(Code::containerEngine).anyMatch(Optional::isPresent);
  }

  /** Returns the connection to the Job's ledger. */
  public JobSession session() {
    return pipeline.session();
  }

  /** Returns what compares the work of the Job's separately started workers. */
  public WorkWatch workWatch() {
    return pipeline.workWatch();
  }

  /** Returns the Job's files on this machine. */
  public JobFiles files() {
    return pipeline.files();
  }

  /** Returns the results that the run has opened. */
  public Results results() {
    return Objects.requireNonNull(results, NOT_STARTED);
  }

  /** Returns the Job's state as of a moment ago, or an empty list before the workers start. */
  public List<JobSnapshot> seen() {
    return pipeline.seen();
  }

  /** Returns what {@link #seen} does, together with the latest diagnosis. */
  public List<WatchedJob> watched() {
    return seen().stream().map(job -> new WatchedJob(job, standstills().current())).toList();
  }

  /** Returns the diagnosis of the Job, which any thread may use. */
  public StandstillWatch standstills() {
    return pipeline.standstills();
  }

  /** Returns how many items were compared with an earlier run's input, while that is under way. */
  public OptionalLong checked() {
    return pipeline.checked();
  }

  /** Returns how many items may run at once, if known. Call it from {@link RunOwner#progress}. */
  public OptionalInt capacity() {
    return pipeline.capacity();
  }

  /**
   * Ends the run with an error, because a thread that it needs has died. Any thread may call it.
   */
  public void fail(RuntimeException error) {
    pipeline.fail(error);
  }

  /** Kills the workers without waiting for them. */
  public void killWorkers() {
    pipeline.killWorkers();
  }

  /**
   * Ends the filler's thread after {@link #runToEnd}. A program that is about to exit need not call
   * this, and should not if its input is a terminal or a pipe, whose reads cannot be interrupted.
   *
   * @param timeout how long to wait for the thread, or zero for no limit
   */
  public void endFiller(Duration timeout) {
    pipeline.endFiller(timeout);
  }

  private Work workOf(JobDescription job, RunOwner owner) {
    return new Work(job.handler(), job.command(), reading, List.of(), owner.destinations());
  }

  /** Refuses a new Job whose skipped items would put empty results in the place of real ones. */
  private void refuseEmptyResults(Work work, RunOwner owner) {
    if (work.comparesTimes() && session().opened().created() && !owner.isPlanned()) {
      owner
          .replacedResults()
          .ifPresent(place -> {
            openInput(owner);
            SkippedResults.refuse(work, input(), place, home.job(), owner.updates());
          });
    }
  }

  /** Refuses to go on with results whose items' files have changed or gone. */
  private void compareFiles(Work work, RunOwner owner) {
    if (!owner.hasComparedFiles() && !JobParameters.takesMessages(session().spec())) {
      RepeatedJob.requireCurrent(
              session(),
              files(),
              results(),
              work,
              acceptsChanges,
              owner.updates(),
              owner.frontEnd())
          .forEach(owner::notice);
    }
  }

  /** Records the versions of the items' files, for later runs of the Job. */
  private void stampFiles(Work work, RunOwner owner) {
    if (work.hasInputs() && (owner.isPlanned() || !home.job().isGenerated())) {
      pipeline.watchItems(() -> {
        InputStamper stamper = new InputStamper(session(), files(), work, owner.notices());
        results().tell(stamper::ended);
        return stamper;
      });
    }
    if ((work.watchesNamedFiles() || work.redirectsOutput())
        && !JobParameters.takesMessages(session().spec())) {
      inputAndResults.add(NamedFileStamper.start(session(), files(), work, results())::close);
    }
  }

  private void lead() {
    if (home.isApplied()) {
      session().lead();
    } else {
      new FolderLead(session()).take(files());
      new KeptSuspension(files().folder()).applyTo(session());
      keepEarlierResults();
    }
  }

  /**
   * Tells the ledger where the earlier results are and, before any item of a refreshed list is
   * published, which are done.
   */
  private void keepEarlierResults() {
    if (session().opened().total() >= 0) {
      return;
    }
    EarlierResults earlier = files().earlier();
    if (!earlier.uid().equals(session().uid()) && files().hasLog()) {
      new PlaceRecorder(files().results(), earlier)
          .record(session(), /* hasResults= */ !earlier.standing().isEmpty());
    }
    Optional<ItemDigest.HighWaterMark> planned = files().plannedList();
    if (planned.isEmpty() || earlier.standing().isEmpty()) {
      return;
    }
    session().asLeaderDurably(token -> new LedgerRequest.Keep(token, earlier.standing()));
    ItemDigest.HighWaterMark list = planned.get();
    if (earlier.standing().cardinality() == list.items()) {
      // With nothing to publish, the Job ends before any worker is started.
      session().asLeader(token -> new LedgerRequest.Filled(token, list.items(), list.digest()));
      session().asLeaderDurably(token -> new LedgerRequest.Seal(token, list.items()));
      pipeline.refresh();
    }
  }

  /** Stops the workers of earlier runs that the backend does not take over. */
  private void stopEarlierWorkers(RunOwner owner) {
    resources.add(this::stopRemainingWorkers);
    Leftovers earlier = new Leftovers(home.leftovers(files().folder(), env));
    if (earlier.isEmpty()) {
      return;
    }
    boolean ended = session().summary().ended();
    if (!ended) {
      // A wrong input must not cost running work. A pipe may take longer to read than leases last.
      if (input == null) {
        openInput(owner);
      }
      if (!(input() instanceof Spool)) {
        compareInput(owner);
      }
    }
    String cause =
        ended
            ? "the Job has ended"
            : "this run has another command, other settings or other machines";
    Leftovers unreached =
        earlier
            .without(left -> !ended && backend.adopts(pipeline.job(), left))
            .stop(session(), cause);
    StopSignal closed = new StopSignal();
    resources.add(closed::request);
    // The run's main loop reports a failure of the ledger.
    Background.run(
        "leftovers", () -> unreached.keepStopping(session(), cause, closed), error -> {});
  }

  /**
   * Stops the workers with which the pool had no contact when the run ended. A run that ends with
   * an error, as when it was given the wrong input, leaves them for the next one.
   */
  private void stopRemainingWorkers() {
    if (backend.handsWorkersOn() || files().folder().isReplaced()) {
      return;
    }
    Leftovers remaining = new Leftovers(home.leftovers(files().folder(), env));
    if (!pipeline.isStopped() && seen().stream().noneMatch(JobSnapshot::ended)) {
      return;
    }
    for (JobSnapshot last : seen()) {
      // The user has been told about lost hosts, and does not wait for them again.
      remaining =
          remaining
              .forgetExpired(last)
              .without(left -> pipeline.cannotReach(left) && Leftovers.areOverdue(left, last));
    }
    try {
      remaining.stop(session(), "the run has ended");
    } catch (GleanerException e) {
      // The ledger is gone or does not answer, so the leases of the stopped workers must expire.
    }
  }

  private Results openLog(RunOwner owner) {
    session().announceCollecting(owner.completesFilesAtEnd());
    Results opened = owner.openResults(files());
    inputAndResults.add(opened::close);
    results = opened;
    return opened;
  }

  private void addDestinations(RunOwner owner, Results opened) {
    ResultGap before = findGap();
    owner.addDestinations(opened);
    if (falseSuccesses(owner)
        .retract(opened.log(), () -> Collector.collectNow(session(), opened))) {
      pipeline.refresh();
    }
    if (!session().summary().ended()) {
      opened.recordPlace(session());
      // The destinations may have more results than the log, or may not need them.
      ResultGap gap = before.isEmpty() ? before : findGap();
      if (!gap.isEmpty() && gap.excuse() != ResultGap.Excuse.FIRST_RELEASE) {
        owner.notice(gap.describe());
      }
    }
  }

  /** Returns the results that the run lacks now. Call it before {@link #finish}. */
  public ResultGap findGap() {
    return new ResultCheck(session(), results()).findLost();
  }

  private void openInput(RunOwner owner) {
    ItemSource opened = owner.openInput(files());
    inputAndResults.add(opened::close);
    input = opened;
  }

  /** Says what the items need. {@link #adopt} does that too. */
  public void sizeItemsBy(HandlerSettings handler) {
    pipeline.sizeItemsBy(handler);
  }

  private ItemSource input() {
    return Objects.requireNonNull(input, NOT_STARTED);
  }

  private void compareInput(RunOwner owner) {
    if (owner.comparesInput()) {
      pipeline.filler(input(), owner.notices()).requireSameInput();
    }
  }

  private RunEnd work(RunOwner owner, WorkerBackend workers) {
    try (OperatingSystem.WakeLock awake = OperatingSystem.CURRENT.keepAwake()) {
      return owner.whileWorking(
          input(),
          results(),
          () -> withoutFalseSuccesses(pipeline.execute(input(), results(), workers, owner), owner));
    }
  }

  /** Deletes a discarded Job from the servers, or else notes its state in its folder. */
  private void leave(RunOwner owner) {
    try {
      if (discard.get()) {
        pipeline.deleteJob();
        return;
      }
    } catch (GleanerException e) {
      owner.notDeleted(e);
      discard.set(false);
    }
    // A run that was refused leaves the folder as it was, which may show that another was killed.
    if (adopted != null) {
      LastSeen.write(files().folder(), session());
      recordEndOfBatchRun();
      owner.kept();
    }
  }

  private void recordEndOfBatchRun() {
    try {
      if (backend.handsWorkersOn()) {
        BatchRun.record(files().folder(), env, BatchRun.Stage.REQUEUING);
      } else if (BatchRun.isInBatchScript(env) && session().summary().ended()) {
        BatchRun.record(files().folder(), env, BatchRun.Stage.ENDED);
      }
    } catch (GleanerException e) {
      // Other commands then take the run for an interrupted one, and ask Slurm about it.
    }
  }
}
