package io.gleaner.coordinator.launch.process;

import io.gleaner.coordinator.job.JobCondition;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobDecision;
import io.gleaner.coordinator.job.JobDecision.JobAction;
import io.gleaner.coordinator.job.JobReconciler;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.job.JobStatus;
import io.gleaner.coordinator.job.ObservedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkerPool.Status;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A pool that this program keeps running, as the {@link JobReconciler} decides. */
public final class LocalWorkerPool implements WorkerPool {
  private final ProcessLauncher launcher;
  private final WorkerOrder order;
  private final Map<String, ObservedWorker> observed = new LinkedHashMap<>();
  private JobSpec spec;
  private JobStatus status = JobStatus.NEW;
  private Instant due = Instant.MIN;

  /** A worker wants what only a person can give: the run ends, and the Job does not fail. */
  private boolean refused;

  /** A pool without workers yet, which closes the launcher. */
  public LocalWorkerPool(ProcessLauncher launcher, WorkerOrder order, JobSpec spec) {
    this.launcher = launcher;
    this.order = order;
    this.spec = spec;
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
  public void dismiss(Instant now) {
    spec = spec.withSuspend(true);
    reconcile(now);
  }

  @Override
  public void ended(String id, int exitCode, Instant now) {
    refused |= exitCode == ExitCode.USAGE.code();
    int code = refused ? ExitCode.STOPPED.code() : exitCode;
    spec = spec.withSuspend(spec.suspend() || refused);
    observed.computeIfPresent(id, (same, worker) -> worker.ended(code, now));
    reconcile(now);
  }

  @Override
  public void tick(JobSummary job, boolean ready, Instant now) {
    if (refused && status().atWork() == 0) {
      String kept = job.done() > 0 ? " Then resume with --job " + job.job() + "." : "";
      throw GleanerException.configuration(
          "No worker can go on until that is mended. No item has failed of it." + kept);
    }
    boolean suspended = job.view().suspended() || refused;
    if (spec.suspend() != suspended) {
      spec = spec.withSuspend(suspended);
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
    JobDecision decision =
        JobReconciler.reconcile(spec, status, List.copyOf(observed.values()), now);
    status = decision.status();
    due = decision.requeueAfter().map(now::plus).orElse(Instant.MAX);
    Set<String> settled = status.settled();
    observed.values().removeIf(worker -> worker.hasEnded() && settled.contains(worker.id()));
    decision.actions().forEach(action -> act(action, now));
  }

  private void act(JobAction action, Instant now) {
    if (action instanceof JobAction.Start start) {
      String id = launcher.launch(order);
      observed.put(id, ObservedWorker.started(id, start.place(), now));
    } else if (action instanceof JobAction.Stop stop) {
      observed.computeIfPresent(stop.workerId(), (id, worker) -> worker.stopping(now));
      launcher.stop(stop.workerId());
    }
    // A run in the foreground keeps no Job that could be deleted after its end.
  }
}
