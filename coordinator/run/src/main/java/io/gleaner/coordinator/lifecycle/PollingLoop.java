package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.backend.WorkerEnd;
import io.gleaner.coordinator.backend.WorkerListener;
import io.gleaner.coordinator.backend.WorkerPool;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.SteadyClock;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.items.fill.BacklogFeeder;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.lifecycle.ExcusedDeaths.Outcomes;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.collect.CollectorPace;
import io.gleaner.coordinator.results.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.report.WorkerLine;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a Job until it ends or the run is stopped. The main loop polls the Job a few times a second,
 * and whenever the ledger announces a change, and drives a {@link WorkerPool}. Background threads
 * publish the items, check for lost ones, and collect and print the results.
 */
public final class PollingLoop implements WorkerListener {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration FEEDER_TIMEOUT = Duration.ofSeconds(2);

  private final JobSession session;
  private final StopSignal stop;
  private final BiConsumer<JobSummary, OptionalLong> progress;
  private final Notices notices;

  /** A monotonic clock, so that changing the system time does not lengthen a worker's back-off. */
  private final InstantSource time = SteadyClock.start();

  private final LinkedBlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final ExcusedDeaths excused = new ExcusedDeaths();
  private final LostHosts lostHosts = new LostHosts();
  private final PauseNotices pauses = new PauseNotices();
  private final UnfitItems unfit;
  private final LastMessages lastMessages = new LastMessages();

  /** Why workers are halting, for the errors of the attempts that are lost with them. */
  private final Map<String, String> haltReasons = new ConcurrentHashMap<>();

  /** The latest snapshot of the backlog, until the loop has handled it. */
  private final AtomicReference<@Nullable Backlog> backlog = new AtomicReference<>();

  private StopToken pacing = this::awaitEvent;
  private Consumer<String> startFailures = reason -> {};
  private Consumer<WorkerLine.Image> images = image -> {};
  private FrontEnd frontEnd = FrontEnd.RUN;
  private @Nullable WorkerPool pool;
  private @Nullable LiveScaling scaling;
  private @Nullable BadHosts badHosts;
  private @Nullable BacklogFeeder feeder;
  private volatile @Nullable Thread feeding;
  private Supplier<OptionalLong> inputTotal = OptionalLong::empty;
  private @Nullable Thread filling;
  private volatile boolean filled;
  private volatile List<JobSummary> seen = List.of();
  private @Nullable RuntimeException failure;
  private boolean ready;
  private boolean stopping;
  private boolean isolationAnnounced;
  private long pausesReadTo;

  /**
   * Creates a loop without starting it.
   *
   * @param stop ends the run before the Job has ended
   * @param progress receives the Job's state at every poll, with the number of items once it is
   *     known
   * @param notices receives what workers write to standard error, and the reason if the run stops
   *     by itself
   */
  public PollingLoop(
      JobSession session,
      StopSignal stop,
      BiConsumer<JobSummary, OptionalLong> progress,
      Notices notices) {
    this.session = session;
    this.stop = stop;
    this.progress = progress;
    this.notices = notices;
    this.unfit = new UnfitItems(session, notices);
  }

  /** Replaces the wait between two polls. Tests use this to control the loop. */
  public PollingLoop pacedBy(StopToken other) {
    pacing = other;
    return this;
  }

  /** Makes this loop answer requests to scale its pool. Only the Job's leader may do that. */
  PollingLoop scaledBy(LiveScaling requests) {
    scaling = requests;
    return this;
  }

  /** Makes this loop tell the owner, in its own terms, why workers cannot start. */
  PollingLoop explainingTo(RunOwner owner) {
    startFailures = owner::workerCannotStart;
    frontEnd = owner.frontEnd();
    return this;
  }

  /** Makes this loop pass on which images its workers have. */
  void reportImagesTo(Consumer<WorkerLine.Image> listener) {
    images = listener;
  }

  @Override
  public void remark(String sentence) {
    notices.remark(sentence);
  }

  @Override
  public FrontEnd frontEnd() {
    return frontEnd;
  }

  /** Makes {@link #run} keep a backlog, for items that differ in their needs. */
  void feedWith(BacklogFeeder items) {
    feeder = items;
  }

  /**
   * Fills the Job, runs its workers, and collects and prints its results, until the Job ends or the
   * run is stopped. The caller must not use {@code results} meanwhile. An error from any of these
   * steps is thrown after all workers have ended.
   */
  public RunEnd run(Filler items, Results results, WorkerPool workers) {
    badHosts = new BadHosts(session, notices);
    badHosts.begin();
    StopSignal over = new StopSignal();
    Collector collector = new Collector(session, results, this::failed);
    inputTotal = items::total;
    items.whenDeclared(() -> declared(over));
    filling = Background.run("filler", () -> fill(items, over), this::failed);
    collector.start(
        new CollectorPace(
            () -> withoutResult(items, results),
            () -> seen.stream().anyMatch(job -> job.total() >= 0)));
    JobSummary end;
    try {
      end = watch(workers);
    } finally {
      over.request();
      collector.stop();
      Background.join(feeding, FEEDER_TIMEOUT);
      if (filled) {
        Background.join(filling, Duration.ZERO);
      }
    }
    return new RunEnd(end, collector.finish(stop));
  }

  /** Estimates how many items have no result yet. The ledger knows that only for a sealed Job. */
  private long withoutResult(Filler items, Results results) {
    return seen.stream()
        .filter(job -> job.total() >= 0)
        .mapToLong(job -> job.total() - job.done() - job.failed())
        .findAny()
        .orElseGet(() -> items.itemsRead() - results.next());
  }

  /**
   * Returns the Job's state at the latest poll, or an empty list before the first. May be called
   * from any thread.
   */
  public List<JobSummary> seen() {
    return seen;
  }

  /** Signals that the queue exists, so that workers may start. May be called from any thread. */
  void ready() {
    events.add(() -> ready = true);
  }

  /** Lets workers start. If there is a backlog, they wait until it has the first items in order. */
  private void declared(StopToken over) {
    BacklogFeeder items = feeder;
    if (items == null) {
      ready();
      return;
    }
    Consumer<Backlog> observer =
        snapshot -> {
          backlog.set(snapshot);
          ready();
        };
    feeding = Background.run("backlog", () -> items.feed(over, observer), this::failed);
  }

  private void handleBacklog(WorkerPool workers) {
    Backlog latest = backlog.getAndSet(null);
    if (latest != null) {
      workers.observe(latest);
      workers
          .growth()
          .ifPresent(it -> session.asLeader(token -> new LedgerRequest.AllowGrowth(token, it)));
      unfit.reconcile(latest, workers.largestWorkers(), time.instant());
    }
  }

  private void fill(Filler items, StopToken over) {
    if (items.fill(true).complete()) {
      filled = true;
      items.audit(over);
    }
  }

  /**
   * Interrupts the filler, whose stop token must already say to stop, and waits for it.
   *
   * @param timeout how long to wait, or zero for no limit
   */
  public void endFiller(Duration timeout) {
    if (filling != null) {
      filling.interrupt();
      Background.join(filling, timeout);
    }
  }

  /** Waits until the filler has noticed its stop token. It may be waiting for its input. */
  void awaitFiller() {
    Background.join(filling, Duration.ZERO);
  }

  /**
   * Runs the workers, without filling or collecting, until none is left and either the Job needs no
   * more or the run is stopped. Returns the Job's state at that point, which is durable.
   */
  public JobSummary watch(WorkerPool workers) {
    pool = workers;
    session
        .calls()
        .subscribe(
            new Ledger.Hints() {
              @Override
              public void changed() {
                // Any event ends the wait for the next poll.
                events.add(() -> {});
              }
            });
    boolean keepRunning = true;
    while (true) {
      JobSummary job = pollJob();
      stopping =
          !keepRunning || stop.requested() || failure != null || isCancelledWithLostHost(job);
      if (stopping) {
        workers.dismiss(time.instant());
      } else {
        for (String id : excused.takeUnexplained(job, Outcomes.of(session), time.instant())) {
          workers.countExcused(id, time.instant());
        }
        if (scaling != null) {
          scaling.reconcile(session, job, workers, time.instant(), notices);
        }
        handleBacklog(workers);
        workers.tick(job, ready, time.instant());
        if (badHosts != null) {
          badHosts.reconcile(job, workers);
        }
      }
      WorkerPool.Status status = workers.status();
      if (status.failure().isPresent() && !job.ended()) {
        String reason = status.failure().get();
        session.asLeader(token -> new LedgerRequest.Fail(token, reason));
      }
      if (status.atWork() == 0 && (stopping || status.finished())) {
        if (stopping) {
          // The end of the last worker may have been reported just now, and frees its items.
          boolean unused = awaitEvent(Duration.ZERO);
        }
        if (failure != null) {
          throw failure;
        }
        JobSummary end = session.durably(session::summary);
        if (!stopping) {
          // Check again with the durable state, because a crash of Redis may have undone the Job's
          // end.
          workers.tick(end, ready, time.instant());
        }
        if (stopping || workers.status().finished()) {
          session.calls().discards().takeAll().forEach(notices::say);
          LostHosts.leftRunning(end).forEach(notices::say);
          return end;
        }
      }
      keepRunning = pacing.pause(POLL_INTERVAL);
    }
  }

  /**
   * Runs the workers until the Job has ended, and returns its final state. Throws {@link
   * StoppedException} if the run is stopped first.
   */
  public JobSummary awaitEnd(WorkerPool workers) {
    JobSummary end = watch(workers);
    if (!end.view().isOver()) {
      throw new StoppedException();
    }
    return end;
  }

  /** Whoever cancels a run does not want to wait for the leases of a lost host. */
  private boolean isCancelledWithLostHost(JobSummary job) {
    return filling != null && job.view().reason().equals(JobView.CANCELLED) && job.hasLostHolder();
  }

  private JobSummary pollJob() {
    JobSummary job = session.summary();
    long deadline = job.spec().activeDeadlineMillis();
    if (deadline != LedgerSpec.UNSET && !job.ended() && job.now() >= job.openedAt() + deadline) {
      // The ledger checks the deadline only when it handles a request, and there may have been
      // none.
      session.checkDeadline();
    }
    seen = List.of(job);
    announceIsolation(job);
    explainPauses(job);
    lostHosts.changes(job).forEach(notices::say);
    session.calls().discards().takeDue().forEach(notices::say);
    OptionalLong total = job.total() >= 0 ? OptionalLong.of(job.total()) : inputTotal.get();
    progress.accept(job, total);
    return job;
  }

  /** Speaks through the session, so that commands which only follow the Job show pauses too. */
  private void explainPauses(JobSummary job) {
    boolean mayPause = job.spec().retry().failures().pauses() || job.pausedMillis() > 0;
    if (mayPause && !job.ended()) {
      ByteStreams.Slice slice =
          session.calls().streams(streams -> PauseReport.read(streams, pausesReadTo));
      pausesReadTo = slice.end();
      pauses.next(job, PauseReport.parse(slice)).ifPresent(session::tell);
    }
  }

  private void announceIsolation(JobSummary job) {
    if (!isolationAnnounced
        && job.workers().stream().anyMatch(w -> w.info().state().equals(WorkerInfo.ISOLATING))) {
      isolationAnnounced = true;
      notices.say(
          "some items were interrupted twice by the death of their worker or run. Each of them now runs alone in its worker, to find out whether it is the cause.");
    }
  }

  /**
   * Waits for an event from another thread or for the timeout, and handles all queued events.
   * Returns false if the run should stop.
   */
  private boolean awaitEvent(Duration timeout) {
    try {
      Runnable event = events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      while (event != null) {
        event.run();
        event = events.poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stop.request();
    }
    return !stop.requested();
  }

  @Override
  public void mayVanish(String workerId, String reason) {
    events.add(() -> session.asLeader(token -> new LedgerRequest.Excuse(token, workerId, reason)));
  }

  @Override
  public void exited(String workerId, int exitCode) {
    events.add(() -> workerEnded(workerId, exitCode, /* outOfMemory= */ false));
  }

  @Override
  public void ranOutOfMemory(String workerId, int exitCode) {
    events.add(() -> workerEnded(workerId, exitCode, /* outOfMemory= */ true));
  }

  @Override
  public void contactLost(String workerId, String reason) {
    events.add(() -> workerLost(workerId, reason));
  }

  @Override
  public void gone(String workerId, String reason) {
    events.add(() -> session.revoke(workerId, reason, /* refund= */ true));
  }

  /** The worker may still be running its items, so its leases are not revoked. */
  private void workerLost(String id, String reason) {
    WorkerPool workers = Objects.requireNonNull(pool, "events are handled only while watching");
    if (stopping || stop.requested()) {
      workers.dismiss(time.instant());
    } else {
      JobSummary job = pollJob();
      if (!job.ended() && !job.view().suspended()) {
        notices.say(
            "lost contact with worker %s: %s. It keeps its items until their leases expire."
                .formatted(id, reason));
      }
    }
    workers.settle(id, new WorkerEnd.ContactLost(), time.instant());
  }

  @Override
  public void line(String workerId, String line) {
    WorkerLine parsed = WorkerLine.parse(line);
    if (parsed instanceof WorkerLine.Image image) {
      images.accept(image);
    } else if (parsed instanceof WorkerLine.Blocked blocked) {
      haltReasons.put(
          workerId, FailedAttempt.LOST + ", which exited because " + blocked.sentence());
      notices.say(blocked.sentence() + ", so its worker exits.");
    } else if (!(parsed instanceof WorkerLine.Exit)) {
      lastMessages.add(workerId, parsed);
      notices.say(line.startsWith("gleaner: ") ? line.substring("gleaner: ".length()) : line);
    }
  }

  private void workerEnded(String id, int exitCode, boolean outOfMemory) {
    WorkerPool workers = Objects.requireNonNull(pool, "events are handled only while watching");
    lastMessages.take(id).filter(it -> exitCode == ExitCode.USAGE.code()).ifPresent(startFailures);
    if (exitCode == 0) {
      workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
      return;
    }
    // The worker's commands are dead by now, so its items can go to other workers at once.
    String reason =
        outOfMemory
            ? FailedAttempt.OUT_OF_MEMORY + ", which killed its worker"
            : Objects.requireNonNullElse(haltReasons.remove(id), "");
    LedgerReply revoked = session.revoke(id, reason, /* refund= */ false);
    WorkerDeath death = WorkerDeath.of(id, exitCode, revoked, session.spec().chunk());
    if (stopping || stop.requested()) {
      workers.dismiss(time.instant());
      workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
      return;
    }
    JobSummary job = pollJob();
    if (!death.isOrderly() && !(job.ended() && exitCode == ExitCode.JOB_FAILED.code())) {
      notices.say(outOfMemory ? death.outOfMemorySentence() : death.sentence());
    }
    if (death.hasSuspects() && !job.ended()) {
      // Items that exhaust the memory together explain the death, even if each succeeds later.
      if (!outOfMemory) {
        excused.add(death);
      }
      workers.settle(id, new WorkerEnd.Excused(), time.instant());
      return;
    }
    if (exitCode == ExitCode.STOPPED.code()) {
      // Update the pool first, because a worker that stopped for a suspended Job must not count as
      // failed.
      workers.tick(job, ready, time.instant());
    }
    workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
  }

  /** Stops the run because a background thread has failed. May be called from any thread. */
  void failed(RuntimeException error) {
    if (error instanceof OutputClosedException) {
      if (!stop.requested()) {
        notices.say("standard output was closed by its reader: stopping.");
      }
      stop.request();
    } else {
      events.add(() -> failure = failure == null ? error : failure);
    }
  }
}
