package io.gleaner.coordinator.launch;

import io.gleaner.coordinator.controller.job.JobCondition;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobDecision;
import io.gleaner.coordinator.controller.job.JobDecision.JobAction;
import io.gleaner.coordinator.controller.job.JobReconciler;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.ObservedWorker;
import io.gleaner.coordinator.controller.job.WorkQueueFailures;
import io.gleaner.coordinator.launch.WorkerPool.Status;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/** A pool that starts and stops workers through a launcher, as {@link JobReconciler} decides. */
public final class ReconciledPool implements WorkerPool {
  private final WorkerLauncher launcher;
  private final ReportedSize size = new ReportedSize();
  private final Function<SlotRange, WorkerOrder> orders;
  private final SlotPlan plan;
  private final Notices notices;

  /**
   * For each live worker, its position in the {@link SlotPlan}, which selects the slot numbers it
   * uses.
   */
  private final Map<String, Integer> positions = new HashMap<>();

  private final Map<String, ObservedWorker> observed = new LinkedHashMap<>();

  /** The live workers that have been left without slots at some time, and may exit for it. */
  private final Set<String> retired = new HashSet<>();

  /** The slots of each position. Workers at later positions are surplus. */
  private List<SlotRange> ranges;

  /** How many workers should run, apart from the surplus ones. */
  private int wanted;

  private boolean scaled;
  private JobSpec spec;
  private JobStatus status = JobStatus.NEW;
  private Instant due = Instant.MIN;

  /**
   * True once a worker has exited with a configuration error. The run then ends, but the Job does
   * not fail.
   */
  private boolean misconfigured;

  /**
   * Creates a pool without workers, which closes the launcher when it is closed.
   *
   * @param orders returns the settings for the worker with these slots
   * @param notices is told about workers that another process has stopped, and about every wait
   *     before a restart
   */
  public ReconciledPool(
      WorkerLauncher launcher,
      Function<SlotRange, WorkerOrder> orders,
      SlotPlan plan,
      int backoffLimit,
      Notices notices) {
    this.launcher = launcher;
    this.orders = orders;
    this.plan = plan;
    this.notices = notices;
    this.ranges = plan.ranges();
    this.wanted = plan.workersFor(0);
    this.spec = JobSpec.workQueue(wanted).withBackoffLimit(backoffLimit);
  }

  @Override
  public void observe(Backlog backlog) {
    size.observe(backlog, observed.keySet());
  }

  @Override
  public Optional<List<Size>> largestWorkers() {
    return size.get().map(List::of);
  }

  @Override
  public OptionalInt capacity() {
    return OptionalInt.of(ranges.stream().mapToInt(SlotRange::size).sum());
  }

  @Override
  public Status status() {
    long atWork = observed.values().stream().filter(worker -> !worker.hasEnded()).count();
    Optional<String> failure =
        status
            .condition(ConditionType.FAILURE_TARGET)
            .or(() -> status.condition(ConditionType.FAILED))
            .map(JobCondition::reason);
    return new Status(atWork, status.isFinished(), failure);
  }

  @Override
  public String scale(int parallelism) {
    ranges = plan.scaledTo(parallelism);
    wanted = ranges.size();
    scaled = true;
    due = Instant.MIN;
    positions.keySet().stream().filter(this::isSurplus).forEach(retired::add);
    return plan.describe(parallelism);
  }

  @Override
  public Map<String, Integer> slots() {
    Map<String, Integer> slots = new HashMap<>();
    if (scaled) {
      positions.forEach((id, at) -> slots.put(id, isSurplus(id) ? 0 : ranges.get(at).size()));
    }
    return slots;
  }

  private boolean isSurplus(String id) {
    return positions.getOrDefault(id, 0) >= ranges.size();
  }

  @Override
  public void dismiss(Instant now) {
    spec = spec.withSuspend(true);
    reconcile(now);
  }

  @Override
  public void settle(String id, WorkerEnd end, Instant now) {
    boolean leftAsAsked =
        retired.remove(id) && end.equals(new WorkerEnd.Exited(ExitCode.STOPPED.code()));
    if (leftAsAsked || end instanceof WorkerEnd.Excused) {
      excuse(id, now);
    } else {
      ended(
          id, end instanceof WorkerEnd.Exited exit ? exit.exitCode() : ExitCode.ERROR.code(), now);
    }
  }

  private void ended(String id, int exitCode, Instant now) {
    ObservedWorker before = observed.get(id);
    if (exitCode == ExitCode.STOPPED.code() && before != null && before.isActive()) {
      // This does not count as a failure, and an item may have sent the signal.
      notices.say("worker %s was stopped by a signal from another process.".formatted(id));
      excuse(id, now);
      return;
    }
    positions.remove(id);
    misconfigured |= exitCode == ExitCode.USAGE.code();
    int code = misconfigured ? ExitCode.STOPPED.code() : exitCode;
    spec = spec.withSuspend(spec.suspend() || misconfigured);
    observed.computeIfPresent(id, (same, worker) -> worker.ended(code, now));
    reconcile(now);
  }

  private void excuse(String id, Instant now) {
    positions.remove(id);
    observed.remove(id);
    reconcile(now);
  }

  @Override
  public void countExcused(String id, Instant now) {
    notices.say(WorkerPool.countedSentence(id));
    status = WorkQueueFailures.count(status, 1);
    reconcile(now);
  }

  @Override
  public void tick(JobSnapshot job, boolean ready, Instant now) {
    if (misconfigured && status().atWork() == 0) {
      String kept = job.done() > 0 ? " Then resume with --job " + job.job() + "." : "";
      throw GleanerException.configuration(
          "No worker can run until that is fixed. No item has failed because of it." + kept);
    }
    boolean suspended = job.view().suspended() || misconfigured;
    int needed = scaled ? wanted : Math.max(wanted, plan.workersFor(job.filled()));
    if (spec.suspend() != suspended || wanted != needed) {
      spec = spec.withSuspend(suspended);
      wanted = needed;
      due = Instant.MIN;
    }
    if (ready && !now.isBefore(due)) {
      reconcile(now);
    }
  }

  @Override
  public void killAll() {
    launcher.killAll();
  }

  @Override
  public void close() {
    launcher.close();
  }

  private void reconcile(Instant now) {
    // Surplus workers leave by themselves. They are counted so that the reconciler stops none.
    int surplus = (int) positions.keySet().stream().filter(this::isSurplus).count();
    spec = spec.withParallelism(wanted + surplus);
    JobDecision decision =
        JobReconciler.reconcile(spec, status, List.copyOf(observed.values()), now);
    WorkQueueFailures.newWait(spec, status, decision.status(), now).ifPresent(notices::say);
    status = decision.status();
    due = decision.requeueAfter().map(now::plus).orElse(Instant.MAX);
    Set<String> settled = status.settled();
    observed.values().removeIf(worker -> worker.hasEnded() && settled.contains(worker.id()));
    decision.actions().forEach(action -> act(action, now));
  }

  /**
   * Returns the lowest position in the slot plan that no worker has. There always is one, because a
   * worker is replaced only after it and its commands have ended.
   */
  private int freePosition() {
    BitSet taken = new BitSet();
    positions.values().forEach(taken::set);
    return taken.nextClearBit(0);
  }

  private void act(JobAction action, Instant now) {
    if (action instanceof JobAction.Start start) {
      int position = freePosition();
      String id = launcher.launch(orders.apply(ranges.get(position)));
      positions.put(id, position);
      observed.put(id, ObservedWorker.started(id, start.place(), now));
    } else if (action instanceof JobAction.Stop stop) {
      observed.computeIfPresent(stop.workerId(), (id, worker) -> worker.stopping(now));
      launcher.stop(stop.workerId());
    }
    // The action that deletes a finished Job is ignored, because a foreground run has no Job object
    // to delete.
  }
}
