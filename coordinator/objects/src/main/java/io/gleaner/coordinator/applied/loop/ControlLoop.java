package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.controller.job.JobDecision;
import io.gleaner.coordinator.controller.job.JobReconciler;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobSpec.RestartPolicy;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.spec.JobSpecJson;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reconciles all applied objects, round after round, during one term of leadership. Not
 * thread-safe.
 */
final class ControlLoop {
  /**
   * The interval between rounds while workers run, which bounds how late a worker's exit is
   * noticed.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);
  private final Leader leader;
  private final WorkerSupervisor supervisor;
  private final WorkQueueScheduler queueJobs;
  private final CronJobController cronJobs;
  private final Set<String> reportedErrors = new HashSet<>();

  ControlLoop(Leader leader, WorkQueueScheduler queueJobs, ZoneId zone) {
    this.leader = leader;
    this.supervisor = new WorkerSupervisor(leader);
    this.queueJobs = queueJobs;
    this.cronJobs = new CronJobController(leader, zone);
  }

  /**
   * Reconciles every object once. Returns how long to wait before the next round if nothing
   * changes.
   */
  Duration round(Instant now) {
    List<StoredObject> all = leader.objects().list();
    List<StoredObject> jobs = all.stream().filter(it -> it.key().kind() == Kind.JOB).toList();
    // Read the workers after the Jobs, so that the list has every worker that a Job's status
    // mentions. Only this thread and the threads of WorkQueueJobs change worker records.
    List<WorkerRecord> workers = leader.workers().workers();
    Duration wait =
        workers.stream().allMatch(ControlLoop::needsNoPolling) ? IDLE_INTERVAL : POLL_INTERVAL;
    for (StoredObject object : all) {
      String id = object.uid() + "/" + object.generation();
      Optional<Duration> next =
          isolateFailure(id, object.key(), () -> reconcile(object, jobs, workers, now));
      wait = Collections.min(List.of(wait, next.orElse(wait)));
    }
    List<String> uids = all.stream().map(StoredObject::uid).toList();
    for (StoredObject job : jobs) {
      Owner owner = job.owner();
      if (owner != null && !uids.contains(owner.uid()) && job.deletion() == null) {
        leader.objects().replace(job.deleting(Deletion.Policy.BACKGROUND, now));
      }
    }
    for (WorkerRecord worker : workers) {
      if (!uids.contains(worker.owner().uid())) {
        isolateFailure(worker.uid(), worker.name(), () -> handleOwnerless(worker, now));
      }
    }
    return wait.isNegative() ? Duration.ZERO : wait;
  }

  private static boolean needsNoPolling(WorkerRecord worker) {
    return worker.phase().isEnd() || worker.owner().key().kind() == Kind.WORK_QUEUE_JOB;
  }

  /**
   * Runs one object's reconciliation so that its failure does not hold up other objects. The error
   * is logged once per {@code id}, and the next round tries again. Transient errors and loss of
   * leadership are rethrown.
   */
  private Optional<Duration> isolateFailure(
      String id, Object name, Supplier<Optional<Duration>> pass) {
    try {
      return pass.get();
    } catch (RuntimeException e) {
      ErrorKind kind = e instanceof GleanerException known ? known.kind() : null;
      if (kind == ErrorKind.TRANSIENT || e instanceof StoppedException) {
        throw e;
      }
      if (reportedErrors.add(id)) {
        leader.say(name + ": " + (kind == null ? "internal error: " + e : e.getMessage()));
      }
      return Optional.empty();
    }
  }

  private Optional<Duration> reconcile(
      StoredObject object, List<StoredObject> jobs, List<WorkerRecord> workers, Instant now) {
    List<WorkerRecord> own =
        workers.stream().filter(worker -> worker.owner().uid().equals(object.uid())).toList();
    if (object.key().kind() == Kind.WORK_QUEUE_JOB) {
      queueJobs.attend(leader, object, own.stream().anyMatch(worker -> !worker.phase().isEnd()));
      return Optional.empty();
    }
    Deletion deletion = object.deletion();
    if (deletion != null) {
      List<StoredObject> owned = jobs.stream().filter(job -> job.belongsTo(object)).toList();
      if (deletion.policy() == Deletion.Policy.BACKGROUND || (owned.isEmpty() && own.isEmpty())) {
        leader.objects().remove(object.key(), object.uid());
      } else {
        release(deletion.policy() == Deletion.Policy.ORPHAN, owned, own, now);
      }
      return Optional.of(POLL_INTERVAL);
    }
    return object.key().kind() == Kind.CRON_JOB
        ? cronJobs.reconcile(object, jobs, now)
        : job(object, own, now);
  }

  /**
   * Deletes or orphans the Jobs and workers of an owner that is being deleted, as Kubernetes'
   * garbage collector does.
   */
  private void release(
      boolean orphan, List<StoredObject> jobs, List<WorkerRecord> workers, Instant now) {
    for (StoredObject job : jobs) {
      if (orphan || job.deletion() == null) {
        StoredObject deleting = job.deleting(Deletion.Policy.FOREGROUND, now);
        // After a concurrent change the Job still has this owner, so the next round tries again.
        leader.objects().replace(orphan ? job.orphaned() : deleting);
      }
    }
    for (WorkerRecord worker : workers) {
      var _ = orphan ? leader.put(worker.orphaned()) : supervisor.end(worker, now);
    }
  }

  /**
   * Stops a worker whose Job is gone. A worker that was orphaned on purpose is only polled, and
   * runs until it exits.
   */
  private Optional<Duration> handleOwnerless(WorkerRecord worker, Instant now) {
    var _ =
        worker.isOrphan() ? supervisor.look(worker, null, false, now) : supervisor.end(worker, now);
    return Optional.empty();
  }

  /**
   * Reconciles a Job: polls its workers, decides, stores the status and then acts. If this is
   * interrupted at any point, the next round can safely repeat it.
   */
  private Optional<Duration> job(StoredObject job, List<WorkerRecord> own, Instant now) {
    JobSpec spec = JobSpecJson.read(job.spec());
    WorkerPrograms programs = WorkerPrograms.ofJob(job);
    String container = job.container().path("name").asText();
    RecordedWorkers workers = new RecordedWorkers(leader, supervisor, job.uid(), own);
    workers.look(programs, spec.restartPolicy() == RestartPolicy.ON_FAILURE, now);
    JobStatus before = JobStatusJson.read(job.status());
    JobDecision decision = JobReconciler.reconcile(spec, before, workers.observed(container), now);
    Optional<StoredObject> kept = leader.keep(job, JobStatusJson.write(decision.status()));
    if (kept.isEmpty()) {
      // The Job was changed concurrently, so decide again at once from its new state.
      return Optional.of(Duration.ZERO);
    }
    workers.carryOut(kept.get(), before, decision, programs, now);
    return decision.requeueAfter();
  }
}
