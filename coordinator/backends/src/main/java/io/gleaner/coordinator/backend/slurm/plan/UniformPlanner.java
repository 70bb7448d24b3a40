package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.sharing.SharePlanner;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.failure.Notices;
import java.time.Instant;
import java.util.Optional;

/** Plans the workers of a Job whose items all have the same needs. */
public final class UniformPlanner implements AllocationPlanner {
  private final Scheduler scheduler;
  private final SizeCap cap;
  private final WaitingTimes waiting = new WaitingTimes();

  public UniformPlanner(Scheduler scheduler, Notices notices) {
    this.scheduler = scheduler;
    this.cap = new SizeCap((limit, plan) -> scheduler.halvingEases(limit, plan.items()), notices);
  }

  @Override
  public void observe(Situation run) {
    cap.observe(run.allocations());
    waiting.observe(run.backlog(), run.now());
  }

  /** Returns a pending allocation that the Job no longer needs, preferring the newest. */
  @Override
  public Optional<AllocationView> surplus(Situation run) {
    long spare = run.job().total() >= 0 ? -shortage(run) : 0;
    return run.staying()
        .filter(it -> it.isPending() && it.usableSlots() <= spare)
        .reduce((older, newer) -> newer);
  }

  @Override
  public Optional<WorkerPlan> next(Situation run) {
    long shortage = shortage(run);
    int room = Math.min(scheduler.room(), cap.slots());
    if (shortage <= 0 || room < run.demand().leastSlots()) {
      return Optional.empty();
    }
    // Until the input has ended, more items may be on their way.
    long useful = scheduler.isElastic() && run.job().total() >= 0 ? Math.min(room, shortage) : room;
    return run.demand().freeRange(run.allocations(), useful).map(it -> new WorkerPlan(it, null));
  }

  @Override
  public boolean isPremature(WorkerPlan plan, Situation run) {
    return scheduler.isElastic() && run.job().total() < 0 && plan.items() > shortage(run);
  }

  private long shortage(Situation run) {
    return run.demand().shortage(run.job(), run.allocations()) + slotsOutOfTime(run);
  }

  /** Counts the idle slots of busy workers that have too little time left for the waiting items. */
  private int slotsOutOfTime(Situation run) {
    if (run.backlog().next().stream()
        .noneMatch(it -> waiting.isPassedOver(it.index(), run.now()))) {
      return 0;
    }
    return run.staying()
        .filter(it -> it.runsItems() && it.hasWorkedFor(SharePlanner.TIME_TO_TAKE, run.now()))
        .mapToInt(AllocationView::idleSlots)
        .sum();
  }

  @Override
  public boolean adaptToRejection(WorkerPlan plan, String message, Instant now) {
    return cap.lowerAfterRejection(plan, message);
  }

  @Override
  public boolean adaptToPending(AllocationView allocation, SlurmJob job, Instant now) {
    return cap.lowerForPending(allocation, job, now);
  }
}
