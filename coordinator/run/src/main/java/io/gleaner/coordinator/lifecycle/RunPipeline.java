package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.WatchedItems;
import io.gleaner.coordinator.items.fill.BacklogFeeder;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.items.fill.Republisher;
import io.gleaner.coordinator.items.order.FolderRecords;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.job.sources.SourceWatch;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.results.collect.LogCollector;
import io.gleaner.coordinator.results.output.ListedInputs;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.transfer.FileSender;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.ItemInputs;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.settings.SendSettings;
import io.gleaner.statefolder.OutputFolders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wires the filler, the workers and the collector of a {@link JobRun} together.
 *
 * <p>One thread calls {@link #execute}. Any thread may use the session, ask for progress and kill
 * the workers.
 */
final class RunPipeline {
  private static final Duration JOINED_WORKERS_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration UNSEAL_INTERVAL = Duration.ofMillis(500);

  private final QueueAccess queue;
  private final OpenJob job;
  private final boolean ownsServers;
  private final StopSignal stop;
  private final WorkWatch workWatch;
  private final StandstillWatch standstills;
  private final LiveScaling scaling = new LiveScaling();

  /** When the latest of the collected attempts began, in milliseconds since the epoch. */
  private final AtomicLong latestStart = new AtomicLong();

  private SendSettings send = SendSettings.NONE;
  private Optional<Supplier<Consumer<WorkItem>>> watcher = Optional.empty();
  private @Nullable String image;
  private SourceWatch edits = new SourceWatch(WorkSources.NONE, List.of());
  private Optional<ItemNeeds> needs = Optional.empty();
  private volatile JobSession session;
  private volatile @Nullable Filler filler;
  private volatile @Nullable PollingLoop loop;
  private volatile @Nullable ItemFlow flow;
  private volatile @Nullable RuntimeException fatalError;
  private volatile @Nullable WorkerPool pool;
  private Optional<ItemInputs> inputs = Optional.empty();
  private Consumer<WorkItem> publishing = item -> {};

  /**
   * Creates a pipeline that closes none of its arguments.
   *
   * @param ownsServers whether the servers end with this process
   * @param stop ends the run before the Job has ended
   */
  RunPipeline(
      QueueAccess queue,
      JobSession session,
      OpenJob job,
      StandstillWatch standstills,
      boolean ownsServers,
      StopSignal stop) {
    this.standstills = standstills;
    this.queue = queue;
    this.session = session;
    this.job = job;
    this.ownsServers = ownsServers;
    this.stop = stop;
    this.workWatch = new WorkWatch(session);
    session.calls().subscribe(scaling);
  }

  JobSession session() {
    return session;
  }

  OpenJob job() {
    return job;
  }

  WorkWatch workWatch() {
    return workWatch;
  }

  StandstillWatch standstills() {
    return standstills;
  }

  boolean ownsServers() {
    return ownsServers;
  }

  boolean isStopped() {
    return stop.requested();
  }

  JobFiles files() {
    return job.files();
  }

  /** Makes {@link #execute} send these files to the workers that ask for them. */
  void send(SendSettings files) {
    send = files;
  }

  /**
   * Makes each {@link #execute} show the items to a new listener before any worker can get them.
   */
  void watchItems(Supplier<Consumer<WorkItem>> listeners) {
    watcher = Optional.of(listeners);
  }

  private ItemSource watched(ItemSource input) {
    if (watcher.isEmpty()) {
      return input;
    }
    ItemSource watched = new WatchedItems(input, watcher.get().get());
    if (job.files().plan().isPresent()) {
      // An item that is rejected must have ended before it could become part of a chunk.

      try (ItemCursor items = watched.bufferedItems()) {
        items.watchedBy(item -> stop.goOnOrThrow(Duration.ZERO)).drain();
      }
    }
    return watched;
  }

  /** Makes {@link #execute} look for edits of these sources, and compare the workers' images. */
  void watchSources(SourceWatch watch, @Nullable String workersImage) {
    edits = watch;
    image = workersImage;
  }

  /** Says which hosts' images a run without workers cannot compare. */
  void reportUncomparedImage(RunOwner owner) {
    if (image != null) {
      new HostImages(image, files(), owner.notices(), owner::sourcesChanged).reportUncompared();
    }
  }

  /** Makes {@link #execute} keep a backlog, if workers with these settings use one. */
  void sizeItemsBy(HandlerSettings handler) {
    needs = Optional.of(handler).filter(HandlerSettings::usesBacklog).map(HandlerSettings::needs);
  }

  /**
   * Makes {@link #execute} list the folders of the items' outputs before any attempt writes there,
   * and keep their inputs.
   */
  void watchOutputs(HandlerSettings handler, List<Bytes> command) {
    if (handler.output() != null) {
      ItemFiles names = new ItemFiles(handler);
      OutputFolders folders = new OutputFolders(files().folder(), files().uid());
      inputs = Optional.of(new ItemInputs(handler, command));
      files().keepFilePatterns(handler);
      publishing =
          item -> Optional.ofNullable(names.output(item)).map(RawPath::of).ifPresent(folders::add);
    }
  }

  /** Returns a filler for a caller that only publishes the items, or only compares them. */
  Filler filler(ItemSource input, Notices notices) {
    return new Filler(session, queue, input, new FolderRecords(job.files()), stop, notices);
  }

  /**
   * Fills the Job, keeps its workers running and collects its results, until the Job has ended or
   * the run is stopped. An error is thrown only after all workers have ended.
   */
  RunEnd execute(ItemSource given, Results results, WorkerBackend backend, RunOwner owner) {
    if (!owner.isPlanned() && job.files().plannedList().isPresent()) {
      // Another list must be refused before the inputs of its items are recorded.
      filler(given, owner.notices()).requireSameInput();
    }
    inputs.ifPresent(results.outputs()::protectInputs);
    results.tell(result -> latestStart.accumulateAndGet(result.startedAt(), Math::max));
    ItemSource input = watched(given);
    StopSignal over = new StopSignal();
    StopToken whileRunning = time -> !over.requested() && stop.pause(time) && !over.requested();
    FileSender sender =
        send.isEmpty() ? null : new FileSender(send, Path.of(""), session.calls(), input);
    ItemSource source = sender == null ? input : sender.input();
    Optional<ItemNeeds> sized = backend.needs().or(() -> needs);

    Filler items =
        new Filler(
            session, queue, source, new FolderRecords(job.files()), whileRunning, owner.notices());
    filler = items;
    items.beforePublishing(publishing);
    owner.itemKind().ifPresent(items::recordColumns);
    ListedInputs listed = new ListedInputs(given, items::itemsAtHand, inputs.orElse(null));
    results.outputs().owners().protect(listed);
    try (sender;
        listed;
        TimeLeftReporter timeLeft = TimeLeftReporter.start(session, items.input(), results)) {
      return withWorkers(
          backend,
          owner,
          () -> FalseSuccesses.hasPrintedResults(results.log()),
          (running, workers) -> {
            if (sender != null) {
              Background.run("file-sender", sender::serve, running::failed);
            }
            ItemFlow moving = new ItemFlow(session, running, stop);
            flow = moving;
            sized.ifPresent(each -> moving.feedWith(new BacklogFeeder(session, items, each::of)));
            return moving.run(items, results, workers);
          });
    } finally {
      over.request();
    }
  }

  /** Waits for the workers of a Job that has ended, without filling or collecting anything. */
  JobSnapshot awaitWorkers(WorkerBackend backend, RunOwner owner) {
    return withWorkers(backend, owner, /* hasPrintedResults= */ () -> true, PollingLoop::watch);
  }

  private <T> T withWorkers(
      WorkerBackend backend,
      RunOwner owner,
      BooleanSupplier hasPrintedResults,
      BiFunction<PollingLoop, WorkerPool, T> work) {
    EarlierLocalWorkers earlier = new EarlierLocalWorkers(job.files().folder());
    EditedSources edited = new EditedSources(edits, job.files(), owner);
    WorkerReports reports = new WorkerReports(session, owner, hasPrintedResults);
    BiConsumer<JobSnapshot, OptionalLong> polled =
        (state, total) -> {
          job.files().folder().requireNotReplaced();
          earlier.freeItems(session, state);
          reports.check(state);
          workWatch.poll(state, owner);
          edited.poll();
          standstills.keepQuietAbout(ExplainedCauses.ofRun(state, Objects.requireNonNull(pool)));
          standstills.observe(state);
          owner.progress(state, total);
        };

    PollingLoop running =
        new PollingLoop(session, stop, polled, Notices.to(owner::workerNotice, owner::workerRemark))
            .scaledBy(scaling);
    running.listener().explainTo(owner);
    if (image != null) {
      running
          .listener()
          .reportImagesTo(
              new HostImages(
                      image, job.files(), Notices.to(owner::workerNotice), owner::sourcesChanged)
                  ::compare);
    }
    loop = running;
    RuntimeException earlierError = fatalError;
    if (earlierError != null) {
      throw earlierError;
    }
    try (LogCollector logs = LogCollector.start(session, job.files());
        ProgressNotes notes = ProgressNotes.start(job.files(), running::seen);
        WorkerPool workers = backend.start(job, running.listener())) {
      pool = workers;
      standstills.start();
      scaling.restore(workers);
      try {
        T end = work.apply(running, workers);
        if (ownsServers) {
          awaitJoinedWorkers();
        }
        reports.finish(workers, stop);
        edited.finish(
            running.seen().stream().anyMatch(JobSnapshot::ended)
                ? OptionalLong.of(latestStart.get())
                : OptionalLong.empty());
        return end;
      } catch (StoppedException e) {
        if (ownsServers && !job.files().folder().isReplaced()) {
          // The ledger is gone, so the workers could not commit what they are still running.
          workers.killAll();
        }
        throw e;
      } finally {
        if (job.files().folder().isReplaced()) {
          workers.disown();
        }
      }
    }
  }

  /**
   * Gives workers that joined the run by themselves a moment to learn that the Job has ended. They
   * cannot once the servers have stopped, and would exit with an error.
   */
  private void awaitJoinedWorkers() {
    long deadline = System.nanoTime() + JOINED_WORKERS_TIMEOUT.toNanos();
    JobSnapshot seen = session.summary();
    while (seen.ended()
        && seen.workers().stream().anyMatch(Predicate.not(seen::isSilent))
        && System.nanoTime() - deadline < 0
        && stop.pause(Duration.ofMillis(20))) {
      seen = session.summary();
    }
  }

  /** Ends the current execution and all later ones with an error. Any thread may call it. */
  void fail(RuntimeException error) {
    fatalError = error;
    PollingLoop running = loop;
    if (running != null) {
      running.failed(error);
    }
  }

  void endFiller(Duration timeout) {
    ItemFlow moving = flow;
    if (moving != null) {
      moving.endFiller(timeout);
    }
  }

  /** Prepares another call of {@link #execute}, after the Job was reopened. */
  void refresh() {
    ItemFlow moving = flow;
    if (moving != null) {
      // Two fillers must not read new items from one input.
      moving.awaitFiller();
    }
    session = session.refreshed();
  }

  /**
   * Lets the Job take further items. A Job that has ended is reopened once its workers are gone.
   */
  void unseal() {
    if (!tryToUnseal()) {
      session.tell(
          "waiting for the workers of the previous run to exit, or for their leases to end.");
      do {
        stop.goOnOrThrow(UNSEAL_INTERVAL);
      } while (!tryToUnseal());
    }
    refresh();
  }

  private boolean tryToUnseal() {
    LedgerReply reply = session.asLeaderDurably(LedgerRequest.Unseal::new);
    GleanerException.refuseIf(
        reply instanceof LedgerReply.SealRefused,
        "Job %s cannot take a longer list, because its items have added others. Choose another job name."
            .formatted(session.job()));
    return !(reply instanceof LedgerReply.Busy);
  }

  /** Puts all failed items back into the queue. */
  void putBackFailed() {
    new Republisher(session, queue, session.calls().retry()).retry(List.of());
  }

  List<JobSnapshot> seen() {
    PollingLoop running = loop;
    return running == null ? List.of() : running.seen();
  }

  OptionalLong checked() {
    Filler items = filler;
    return items == null ? OptionalLong.empty() : items.checked();
  }

  OptionalInt capacity() {
    WorkerPool workers = pool;
    return workers == null ? OptionalInt.empty() : workers.capacity();
  }

  boolean cannotReach(Leftover left) {
    WorkerPool workers = pool;
    return workers != null && workers.cannotReach(left);
  }

  void killWorkers() {
    WorkerPool workers = pool;
    if (workers != null) {
      workers.killAll();
    }
  }

  void deleteJob() {
    session.delete(queue);
  }
}
