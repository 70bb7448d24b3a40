package io.gleaner.simulation.combination;

import io.gleaner.coordinator.launch.ReconciledPool;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import java.time.Instant;
import java.util.Map;

/** The pool of a local run, without its assumption that all workers are on one machine. */
final class UnequalPool implements WorkerPool {

  private final ThreadLauncher launcher;
  private final ReconciledPool pool;

  UnequalPool(Draw draw, ThreadLauncher launcher, Notices notices) {
    this.launcher = launcher;
    SlotPlan plan = new SlotPlan(Host.values().length, draw.allSlots(), false, draw.slots());
    this.pool = new ReconciledPool(launcher, launcher::order, plan, 0, notices);
  }

  @Override
  public boolean expectsHosts(JobSnapshot job) {
    return job.workers().size() < launcher.alive().size();
  }

  @Override
  public void tick(JobSnapshot job, boolean ready, Instant now) {
    pool.tick(job, ready, now);
  }

  @Override
  public String scale(int parallelism) {
    return pool.scale(parallelism);
  }

  @Override
  public Map<String, Integer> slots() {
    return pool.slots();
  }

  @Override
  public Status status() {
    return pool.status();
  }

  @Override
  public void dismiss(Instant now) {
    pool.dismiss(now);
  }

  @Override
  public void settle(String workerId, WorkerEnd end, Instant now) {
    pool.settle(workerId, end, now);
  }

  @Override
  public void close() {
    pool.close();
  }
}
