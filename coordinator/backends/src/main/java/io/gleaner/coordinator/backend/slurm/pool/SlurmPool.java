package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.folder.ScriptReport;
import io.gleaner.coordinator.backend.slurm.plan.AllocationPlanner;
import io.gleaner.coordinator.backend.slurm.plan.AllocationView;
import io.gleaner.coordinator.backend.slurm.plan.SlotSupply;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler.Submission;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.launch.NoWorkersLeftException;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps as many allocations as a Job can use. It learns what happens from their files and from the
 * ledger, and asks Slurm only about what those cannot tell. Slurm's programs may be slow, so they
 * run in the background, one at a time, and a later tick applies their answer.
 */
public final class SlurmPool implements WorkerPool {

  /** How long workers get to exit by themselves once the Job is over or suspended. */
  private static final Duration TIME_TO_LEAVE = Duration.ofSeconds(3);

  /** How long a request to stop may take to reach a worker, and its report to come back. */
  private static final Duration STOP_LATENCY = Duration.ofSeconds(5);

  /** A worker whose leases ended this long ago is replaced, whatever Slurm says. */
  private static final Duration MAX_SILENCE = RunSetup.ORPHAN_TIMEOUT;

  /** A longer time between two ticks shows that the run was paused. */
  private static final Duration MAX_TICK_GAP = Duration.ofSeconds(30);

  /** The files of each allocation add this to the time between two readings of all files. */
  private static final Duration READ_INTERVAL_PER_ALLOCATION = Duration.ofMillis(20);

  /** How often all started allocations may fail to prepare, before no further nodes are tried. */
  private static final int MAX_UNPREPARED_ROUNDS = 3;

  private static final Duration CLOSING_INTERVAL = Duration.ofMillis(100);

  /**
   * The limits of a pool.
   *
   * @param maxStopTime how long a worker may take to stop
   * @param requeue ends the run before the time limit of its own batch job, or null
   */
  public record Limits(
      int maxPending, int backoffLimit, Duration maxStopTime, @Nullable Requeue requeue) {}

  private final Scheduler scheduler;
  private final RunSetup setup;
  private final Limits limits;
  private final PoolListener listener;
  private final Executor background;
  private final SubmissionPace pace;
  private final AllocationPlanner planner;
  private final QueueWatch queue;
  private final EndReports ends;
  private final LostWorkers lost;

  /** The allocations that have not ended. {@link #killAll} reads them from any thread. */
  private final List<SlurmAllocation> allocations = new CopyOnWriteArrayList<>();

  /** The Slurm jobs that have been or are being dealt with, so that none is taken for a stray. */
  private final Set<String> known = new HashSet<>();

  private final Set<String> strays = new HashSet<>();
  private final Set<String> leftOut = new HashSet<>();
  private SlotSupply demand;
  private Backlog backlog = Backlog.EMPTY;
  private @Nullable Future<Consumer<Instant>> call;
  private @Nullable GleanerException fatal;
  private Instant latest = Instant.EPOCH;
  private Instant readAt = Instant.MIN;

  /** Whether Slurm may have jobs of this Job, or of this user, that the pool does not know. */
  private boolean mustList;

  /** Whether a node was left out that the pending allocations do not avoid yet. */
  private boolean mustExclude;

  private boolean userHasJobs = true;
  private int unpreparedRounds;
  private boolean begun;
  private boolean finished;
  private boolean closed;

  public SlurmPool(
      Scheduler scheduler,
      AllocationPlanner planner,
      RunSetup setup,
      SlotSupply demand,
      Limits limits,
      PoolListener listener,
      Executor background) {
    this.background = background;
    this.scheduler = scheduler;
    this.setup = setup;
    this.demand = demand;
    this.limits = limits;
    this.listener = listener;
    this.pace = new SubmissionPace(limits.backoffLimit(), listener.notices());
    this.planner = planner;
    this.queue = new QueueWatch(listener.notices());
    this.ends = new EndReports(scheduler, setup, pace, listener);
    this.lost = new LostWorkers(setup.folder(), listener);
    this.mustList = setup.folder().followsUnfinishedRun();
  }

  @Override
  public void observe(Backlog snapshot) {
    backlog = snapshot;
  }

  @Override
  public Optional<Backlog.Growth> growth() {
    return planner.growth();
  }

  @Override
  public Optional<List<Size>> largestWorkers() {
    return planner.largestWorkers();
  }

  @Override
  public void tick(JobSnapshot job, boolean ready, Instant now) {
    catchUp(now);
    finished = job.view().isOver();
    Map<String, JobSnapshot.RegisteredWorker> records = new HashMap<>();
    job.workers().forEach(record -> records.put(record.info().id(), record));
    for (SlurmAllocation each : allocations) {
      each.observe(job, Optional.ofNullable(records.get(each.worker)), now);
      ends.observe(each);
    }
    lost.observe(job);
    AllocationPlanner.Situation run =
        new AllocationPlanner.Situation(
            job, backlog, demand, Collections.unmodifiableList(allocations), now);
    planner.observe(run);
    boolean wanted =
        fatal == null && !job.ended() && !job.view().suspended() && !job.view().draining();
    if (wanted) {
      planner.surplus(run).ifPresent(surplus -> retire(surplus, now));
    } else {
      for (SlurmAllocation each : allocations) {
        if (fatal != null || each.isPending()) {
          each.stopBy(now);
        } else if (finished || job.view().suspended()) {
          each.stopBy(now.plus(TIME_TO_LEAVE));
        }
      }
    }
    advance(now);
    Requeue requeue = limits.requeue();
    if (requeue != null
        && fatal == null
        && !job.ended()
        && requeue.advance(setup, scheduler.isElastic() && !allocations.isEmpty(), now)) {
      throw outOfTime(job);
    }
    if (wanted && ready && fatal == null) {
      submitIfNeeded(run);
    }
    if (fatal != null && !job.ended() && status().atWork() == 0) {
      throw fatal;
    }
  }

  /**
   * Adopts the allocations of an earlier run at the first call, and notices a pause of this one.
   */
  private void catchUp(Instant now) {
    if (!begun) {
      begun = true;
      setup.adopt(listener, now).forEach(each -> add(each, now));
    }
    if (isOlder(latest, MAX_TICK_GAP, now) && !allocations.isEmpty()) {
      ends.runReturned(now);
      allocations.forEach(each -> each.silentSince = null);
    }
  }

  private NoWorkersLeftException outOfTime(JobSnapshot job) {
    Requeue requeue = limits.requeue();
    boolean workContinues = allocations.stream().anyMatch(it -> it.adopted && it.runsItems());
    return requeue != null
        ? requeue.decide(job, workContinues, setup.folder().state())
        : new NoWorkersLeftException(
            "The allocation has too little time left for another item, or none of its nodes is left.");
  }

  @Override
  public void dismiss(Instant now) {
    catchUp(now);
    allocations.forEach(each -> each.stopBy(now));
    advance(now);
  }

  /** Takes in what has happened, and then starts the most urgent call other than a submission. */
  private void advance(Instant now) {
    latest = now;
    if (call != null && call.isDone()) {
      Future<Consumer<Instant>> done = call;
      call = null;
      try {
        Background.result(done).accept(now);
      } catch (GleanerException e) {
        fail(e);
      }
    }
    if (!now.isBefore(readAt)) {
      readAt = now.plus(readInterval());
      allocations.forEach(each -> readFiles(each, now));
    }
    abandonUnresponsive(now);
    if (call == null
        && !sendStops(now)
        && !sendExclusions()
        && (mustList || queue.isDue(allocations, lost, now))
        && queue.mayAsk(now)) {
      list(now);
    }
  }

  private Duration readInterval() {
    return READ_INTERVAL_PER_ALLOCATION.multipliedBy(allocations.size());
  }

  private void readFiles(SlurmAllocation allocation, Instant now) {
    ScriptReport before = allocation.report;
    ScriptReport report = setup.folder().report(allocation.worker);
    allocation.report = report.hasStarted() ? report : before;
    if (report.hasStarted() && !before.hasStarted()) {
      allocation.uncertainSince = null;
      pace.allocationStarted();
      resize(allocation, now);
      int slots = allocation.range.size();
      if (allocation.stopAt == null) {
        listener.remark(
            "%s has started, for %s item%s at once."
                .formatted(allocation.describe(), slots, slots == 1 ? "" : "s"));
      }
    }
    allocation.log.read();
    ends.checkConnection(allocation, now).ifPresent(this::fail);
    Optional<AllocationEnd> end = AllocationEnd.reported(report, allocation.registered);
    if (end.isPresent()) {
      ended(allocation, end.get(), now);
    } else if (report.exitCode().isPresent() && allocation.uncertainSince == null) {
      allocation.uncertainSince = now;
    }
  }

  private void abandonUnresponsive(Instant now) {
    List<SlurmAllocation> overdue =
        allocations.stream().filter(it -> isUnresponsive(it, now)).toList();
    if (!overdue.isEmpty()) {
      scheduler.cancel(ids(overdue));
      overdue.forEach(each -> ended(each, new AllocationEnd.Lost("not responding", true), now));
    }
  }

  private boolean isUnresponsive(SlurmAllocation allocation, Instant now) {
    Duration stopTime =
        finished || allocation.isOutOfReach() ? Duration.ZERO : limits.maxStopTime();
    return allocation.declaredDead
        || isOlder(allocation.stopSentAt, stopTime.plus(STOP_LATENCY).plus(readInterval()), now)
        || isOlder(allocation.silentSince, MAX_SILENCE, now);
  }

  private static boolean isOlder(@Nullable Instant time, Duration age, Instant now) {
    return time != null && time.plus(age).isBefore(now);
  }

  /** Asks Slurm to stop what is due to be stopped. Returns false if there is nothing. */
  private boolean sendStops(Instant now) {
    List<SlurmAllocation> due =
        allocations.stream()
            .filter(it -> it.stopSentAt == null && it.stopAt != null && !now.isBefore(it.stopAt))
            .toList();
    Set<String> ids = new HashSet<>(strays);
    ids.addAll(ids(due));
    if (ids.isEmpty()) {
      return false;
    }
    strays.clear();
    inBackground(() -> {
      scheduler.stop(List.copyOf(ids));
      return time -> due.forEach(each -> stopSent(each, time));
    });
    return true;
  }

  /** Tells Slurm which nodes the pending allocations must avoid. Returns false if it knows. */
  private boolean sendExclusions() {
    if (!mustExclude) {
      return false;
    }
    mustExclude = false;
    List<String> pending = ids(allocations.stream().filter(SlurmAllocation::isPending).toList());
    inBackground(() -> {
      scheduler.keepOffAvoidedNodes(pending);
      return time -> {};
    });
    return true;
  }

  private void stopSent(SlurmAllocation allocation, Instant now) {
    allocation.stopSentAt = now;
    // Only Slurm can confirm that a pending job is gone.
    mustList |= allocation.isPending() && allocations.contains(allocation);
  }

  private void list(Instant now) {
    queue.asked(now);
    Map<String, DeathCheck.Trace> traces = lost.traces();
    Requeue requeue = limits.requeue();
    inBackground(() -> {
      try {
        QueueListing listing = QueueListing.read(scheduler, setup.folder(), allocations, traces);
        if (requeue != null) {
          requeue.refresh();
        }
        return time -> listed(listing, time);
      } catch (GleanerException e) {
        return time -> queue.failed(e);
      }
    });
  }

  private void listed(QueueListing listing, Instant now) {
    List<SlurmJob> jobs = listing.jobs();
    queue.answered(jobs, now);
    mustList = false;
    userHasJobs = jobs.stream().anyMatch(job -> !job.hasEnded());
    Map<String, SlurmJob> byId = new HashMap<>();
    for (SlurmJob job : jobs) {
      byId.put(job.id(), job);
      if (!job.hasEnded() && setup.folder().isOriginOf(job) && known.add(job.id())) {
        tell("stopping Slurm job %s, which was left behind.".formatted(job.id()));
        strays.add(job.id());
      }
    }
    listing.dead().forEach(lost::confirmDead);
    List<SlurmAllocation> before = List.copyOf(allocations);
    for (SlurmAllocation each : before) {
      SlurmJob job = byId.get(each.id);
      if (job == null || job.hasEnded()) {
        each.report = setup.folder().report(each.worker);
        boolean dead = listing.dead().contains(each.worker);
        AllocationEnd end = AllocationEnd.of(each.report, each.registered, job, dead);
        if (end instanceof AllocationEnd.Lost && each.report.hasStarted()) {
          lost.add(each.worker, job);
        }
        ended(each, end, now);
      } else if (each.stopAt == null) {
        update(each, job, now);
      }
    }
    // An allocation that has only just ended may yet get a replacement that can start.
    if (allocations.size() == before.size()) {
      QueueWatch.deadlock(allocations).ifPresent(this::giveUp);
    }
    if (allocations.stream().noneMatch(SlurmAllocation::isPending)) {
      queue.nonePending();
    }
  }

  /** Applies what Slurm says about an allocation that is needed and has not ended. */
  private void update(SlurmAllocation allocation, SlurmJob job, Instant now) {
    SlurmJob earlier = allocation.listed;
    if (allocation.adopted && earlier == null) {
      pace.accepted();
      tell("adopted %s from the earlier run.".formatted(allocation.describe()));
    }
    if (job.isHeldBySlurm()) {
      tell("%s is held (%s), and will be replaced.".formatted(allocation.describe(), job.reason()));
      scheduler.cancel(List.of(allocation.id));
      allocation.stopBy(now);
      pace.allocationHeld(now);
      return;
    }
    if (!job.isPending()
        && (earlier == null || earlier.isPending() || !earlier.times().equals(job.times()))) {
      setup.folder().writeTimes(allocation.worker, job.times());
    }
    queue.update(allocation, job, now);
    if (planner.adaptToPending(allocation, job, now)) {
      allocation.stopBy(now);
    }
  }

  /** If the same options have worked before, it is the cluster that has changed. */
  private void giveUp(String reason) {
    fail(
        ends.anyStarted()
            ? new NoWorkersLeftException(reason)
            : GleanerException.configuration(reason));
  }

  private void submitIfNeeded(AllocationPlanner.Situation run) {
    if (call != null
        || ends.unsettled() > 0
        || !pace.allows(run.now())
        || allocations.stream().filter(SlurmAllocation::isPending).count() >= limits.maxPending()) {
      return;
    }
    WorkerPlan plan = planner.next(run).orElse(null);
    if (plan == null) {
      if (!scheduler.isElastic()
          && allocations.isEmpty()
          && demand.shortage(run.job(), run.allocations()) > 0) {
        fail(outOfTime(run.job()));
      }
      return;
    }
    if (planner.isPremature(plan, run) && pace.awaitsInput(run.now())) {
      return;
    }
    String worker = setup.prepareWorker(plan);
    inBackground(() -> {
      Submission answer = scheduler.submit(worker, plan);
      return time -> submitted(worker, plan, answer, time);
    });
  }

  private void submitted(String worker, WorkerPlan plan, Submission answer, Instant now) {
    if (answer instanceof Submission.Accepted accepted) {
      pace.accepted();
      planner.accepted();
      add(
          new SlurmAllocation(worker, accepted.id(), plan, setup.follow(worker, listener), now),
          now);
      setup.folder().writeJob(worker, accepted.id());
      return;
    }
    // Slurm may have accepted a job although sbatch failed. Without its files, it ends at once.
    setup.folder().removeWorker(worker);
    if (answer instanceof Submission.Rejected
        && ends.noNodePrepared().isPresent()
        && allocations.isEmpty()) {
      // No suitable node is left that has not failed.
      ends.noNodePrepared().ifPresent(this::fail);
      return;
    }
    if (answer instanceof Submission.Rejected rejected
        && planner.adaptToRejection(plan, rejected.message(), now)) {
      return;
    }
    mustList |=
        answer instanceof Submission.Failed
            || (answer instanceof Submission.OverLimit && allocations.isEmpty());
    pace.refused(answer, !allocations.isEmpty(), userHasJobs, now);
  }

  private void add(SlurmAllocation allocation, Instant now) {
    known.add(allocation.id);
    listener.mayVanish(allocation.worker, EndReports.EXCUSE);
    allocations.add(allocation);
    resize(allocation, now);
  }

  private void ended(SlurmAllocation allocation, AllocationEnd end, Instant now) {
    allocations.remove(allocation);
    allocation.log.finish();
    pace.allocationEnded(now);
    ends.report(allocation, end, now).ifPresent(this::fail);
    if (ends.isUnprepared(allocation, end)) {
      tryOtherNodes(now);
    }
    // The files of a worker whose leases were not revoked let a later process free its items.
    boolean mayHoldItems =
        end instanceof AllocationEnd.Lost || (closed && end instanceof AllocationEnd.Killed);
    if (mayHoldItems && !allocation.isPending() && !finished) {
      setup.folder().withdraw(allocation.worker);
    } else {
      setup.folder().removeWorker(allocation.worker);
    }
  }

  private void tryOtherNodes(Instant now) {
    mustExclude = true;
    if (ends.noNodePrepared().isEmpty()) {
      pace.allocationHeld(now);
    } else if (scheduler.isElastic()
        && allocations.stream().allMatch(SlurmAllocation::isPending)
        && ++unpreparedRounds >= MAX_UNPREPARED_ROUNDS) {
      ends.noNodePrepared().ifPresent(this::fail);
    }
  }

  /** Ends the run with this error once all allocations have been stopped. */
  private void fail(GleanerException error) {
    GleanerException cause =
        error instanceof NoWorkersLeftException ? ends.noNodePrepared().orElse(error) : error;
    fatal = Objects.requireNonNullElse(fatal, cause);
  }

  @Override
  public void settle(String workerId, WorkerEnd end, Instant now) {
    ends.settle(workerId, end, now);
  }

  @Override
  public void countExcused(String workerId, Instant now) {
    tell(WorkerPool.countedSentence(workerId));
    pace.countFailure();
  }

  @Override
  public String scale(int parallelism) {
    demand = demand.withParallelism(parallelism);
    allocations.forEach(each -> resize(each, latest));
    return demand.describe();
  }

  @Override
  public boolean expectsHosts(JobSnapshot job) {
    return allocations.stream().anyMatch(it -> !it.registered && it.stopAt == null);
  }

  @Override
  public void leaveOut(String host, String reason) {
    // Slurm would reject a list with the host of a worker that was started by hand.
    if (ends.hasRunOn(host)) {
      leftOut.add(host);
      scheduler.avoid(host);
      mustExclude = true;
      allocations.forEach(each -> resize(each, latest));
    }
  }

  @Override
  public void readmit(String host) {
    if (leftOut.remove(host)) {
      scheduler.allow(host);
      // The workers that are still finishing their items there have been replaced.
      allocations.stream()
          .filter(it -> it.report.node().equals(host))
          .forEach(it -> it.retired = true);
    }
  }

  private void retire(AllocationView surplus, Instant now) {
    for (SlurmAllocation each : allocations) {
      if (each.equals(surplus)) {
        each.retired = true;
        resize(each, now);
      }
    }
  }

  private void resize(SlurmAllocation allocation, Instant now) {
    int allowed =
        allocation.retired || leftOut.contains(allocation.report.node())
            ? 0
            : demand.allowedOf(allocation.range);
    if (allowed == 0 && allocation.isPending()) {
      allocation.stopBy(now);
    }
    if (allowed < allocation.range.size() || allocation.scaledSlots != null) {
      allocation.scaledSlots = allowed;
    }
  }

  @Override
  public Map<String, Integer> slots() {
    Map<String, Integer> slots = new HashMap<>();
    for (SlurmAllocation each : allocations) {
      if (each.scaledSlots != null) {
        slots.put(each.worker, each.scaledSlots);
      }
    }
    return slots;
  }

  @Override
  public OptionalInt capacity() {
    return OptionalInt.of(demand.slots());
  }

  @Override
  public Status status() {
    return new Status(allocations.size() + ends.unsettled(), finished, pace.failure());
  }

  @Override
  public void killAll() {
    List<String> ids = ids(allocations);
    if (!ids.isEmpty()) {
      scheduler.cancel(ids);
    }
  }

  @Override
  public void disown() {
    allocations.clear();
    closed = true;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    Requeue requeue = limits.requeue();
    if (requeue != null && requeue.isDecided() && scheduler.isElastic()) {
      // The requeued run adopts the allocations.
      setup.close(/* clean= */ false);
      return;
    }
    boolean clean = false;
    try {
      Instant began = latest;
      long beganNanos = System.nanoTime();
      StopSignal timeout = new StopSignal(limits.maxStopTime().plus(STOP_LATENCY.multipliedBy(2)));
      while ((call != null || !allocations.isEmpty() || !strays.isEmpty())
          && timeout.pause(CLOSING_INTERVAL)) {
        dismiss(began.plusNanos(System.nanoTime() - beganNanos));
      }
      killAll();
      boolean mayHaveJobs = mustList || !known.isEmpty();
      clean =
          call == null
              && (!mayHaveJobs
                  || FinalSweep.run(
                      scheduler,
                      job -> known.contains(job.id()) || setup.folder().isOriginOf(job)));
    } finally {
      if (call != null) {
        call.cancel(true);
      }
      setup.close(clean);
    }
  }

  /** Starts a call, which returns what to do with its answer at the time of a later tick. */
  private void inBackground(Supplier<Consumer<Instant>> work) {
    FutureTask<Consumer<Instant>> task = new FutureTask<>(work::get);
    call = task;
    background.execute(task);
  }

  private static List<String> ids(List<SlurmAllocation> some) {
    return some.stream().map(each -> each.id).toList();
  }

  private void tell(String sentence) {
    listener.line("", sentence);
  }
}
