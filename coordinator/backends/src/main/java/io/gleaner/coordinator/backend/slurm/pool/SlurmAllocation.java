package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.folder.LogFollower;
import io.gleaner.coordinator.backend.slurm.folder.ScriptReport;
import io.gleaner.coordinator.backend.slurm.plan.AllocationView;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WorkerInfo;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a run knows about one worker that Slurm has accepted. Only the pool's thread uses it. */
final class SlurmAllocation implements AllocationView {
  final String worker;

  /** The id under which the {@code Scheduler} knows the allocation. */
  final String id;

  final WorkerPlan plan;
  final SlotRange range;
  final LogFollower log;
  final Instant submittedAt;
  ScriptReport report = ScriptReport.NOTHING;

  /** What Slurm last said about the allocation, or null before that. */
  @Nullable SlurmJob listed;

  /** The time when Slurm first gave its current reason for the allocation's state. */
  Instant reasonSince;

  /** Whether Slurm's reason shows that waiting will not let the allocation start. */
  boolean canNeverStart;

  /** The slots that the worker should use since the run was scaled, or null for all of them. */
  @Nullable Integer scaledSlots;

  /**
   * The time when the allocation was submitted or its worker exited without a clear result. Only
   * Slurm knows its state then. It is null while the worker runs.
   */
  @Nullable Instant uncertainSince;

  /** When the worker is to be asked to stop, or null if it is still needed. */
  @Nullable Instant stopAt;

  @Nullable Instant stopSentAt;

  /** Since when the worker has had neither heartbeats nor leases, or null. */
  @Nullable Instant silentSince;

  /** Whether the ledger has ever listed the worker. */
  boolean registered;

  /** Whether the worker should finish its items and exit, to free its slot numbers. */
  boolean retired;

  /** Whether Slurm has ever been seen to suspend the job. */
  boolean wasSuspended;

  /** Whether an earlier run has submitted the allocation. */
  boolean adopted;

  /** When the script was first seen to get no answer from the run, or null if it has had one. */
  @Nullable Instant unreachableSince;

  /** Whether the leases of the silent worker were revoked early, as {@code declare-dead} does. */
  boolean declaredDead;

  /** When the last lease of a worker that has fallen silent ends, or 0 for any other worker. */
  private long heldUntil;

  private @Nullable Instant registeredAt;
  private boolean heard;
  private boolean leaving;
  private int running;

  SlurmAllocation(String worker, String id, WorkerPlan plan, LogFollower log, Instant now) {
    this.worker = worker;
    this.id = id;
    this.plan = plan;
    this.range = plan.range();
    this.log = log;
    this.submittedAt = now;
    this.reasonSince = now;
    this.uncertainSince = now;
  }

  /** Takes note of what the ledger says about the worker. */
  void observe(JobSnapshot job, Optional<JobSnapshot.RegisteredWorker> record, Instant now) {
    Optional<WorkerInfo> live = record.filter(job::isLive).map(JobSnapshot.RegisteredWorker::info);
    if (!registered && record.isPresent()) {
      registered = true;
      registeredAt = now;
    }
    heard = record.filter(it -> !job.isSilent(it)).isPresent();
    declaredDead |= record.isEmpty() && job.now() < heldUntil;
    heldUntil =
        record.filter(job::isSilent).map(JobSnapshot.RegisteredWorker::heldUntil).orElse(0L);
    leaving = live.filter(info -> info.state().equals(WorkerInfo.STOPPING)).isPresent();
    running = live.map(WorkerInfo::running).orElse(0);
    if (live.isPresent() || !registered || isSuspended()) {
      silentSince = null;
    } else if (silentSince == null) {
      silentSince = now;
    }
  }

  /** Returns true if Slurm last called the job suspended, and no heartbeat contradicts that. */
  private boolean isSuspended() {
    return !heard && listed != null && listed.isSuspended();
  }

  /** Asks for the worker to be stopped at this time, unless that is due earlier. */
  void stopBy(Instant time) {
    if (stopAt == null || time.isBefore(stopAt)) {
      stopAt = time;
    }
  }

  @Override
  public int usableSlots() {
    if (stopAt != null || leaving || silentSince != null || isSuspended()) {
      return 0;
    }
    return scaledSlots == null ? range.size() : scaledSlots;
  }

  /** Returns true if the worker is silent, and no request to stop has reached its script. */
  boolean isOutOfReach() {
    return (heldUntil > 0 || silentSince != null || isSuspended()) && !report.signalled();
  }

  @Override
  public String worker() {
    return worker;
  }

  @Override
  public WorkerPlan plan() {
    return plan;
  }

  @Override
  public Instant submittedAt() {
    return submittedAt;
  }

  @Override
  public Optional<Instant> registeredAt() {
    return Optional.ofNullable(registeredAt);
  }

  @Override
  public String node() {
    return report.node();
  }

  @Override
  public boolean canNeverStart() {
    return canNeverStart;
  }

  @Override
  public int runningItems() {
    return running;
  }

  @Override
  public boolean isPending() {
    return !report.hasStarted() && !registered;
  }

  /** Returns a name for messages, such as "Slurm job 17 on node3". */
  String describe() {
    return "Slurm job " + id + (report.hasStarted() ? " on " + report.node() : "");
  }
}
