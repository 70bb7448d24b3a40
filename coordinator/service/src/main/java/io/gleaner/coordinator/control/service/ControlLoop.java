package io.gleaner.coordinator.control.service;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.Kind;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.control.StoredObject.Deletion;
import io.gleaner.coordinator.control.StoredObject.Owner;
import io.gleaner.coordinator.control.WorkerRecord;
import io.gleaner.coordinator.job.JobDecision;
import io.gleaner.coordinator.job.JobReconciler;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.job.JobSpec.RestartPolicy;
import io.gleaner.coordinator.job.JobStatus;
import io.gleaner.coordinator.job.manifest.JobSpecJson;
import io.gleaner.coordinator.job.manifest.JobStatusJson;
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

/** Rounds over all that was applied, of one leader. For one thread. */
final class ControlLoop {
  /** How soon a worker's end is noticed. */
  private static final Duration POLL = Duration.ofMillis(200);

  private static final Duration LONGEST = Duration.ofSeconds(5);
  private final Leader leader;
  private final WorkerSupervisor supervisor;
  private final WorkQueueScheduler queueJobs;
  private final CronJobController cronJobs;
  private final Set<String> complained = new HashSet<>();

  ControlLoop(Leader leader, WorkQueueScheduler queueJobs, ZoneId zone) {
    this.leader = leader;
    this.supervisor = new WorkerSupervisor(leader);
    this.queueJobs = queueJobs;
    this.cronJobs = new CronJobController(leader, zone);
  }

  /** Goes over everything once; returns how long to wait if nothing changes. */
  Duration round(Instant now) {
    List<StoredObject> all = leader.objects().list();
    List<StoredObject> jobs = all.stream().filter(it -> it.key().kind() == Kind.JOB).toList();
    // Read after the Jobs, and changed by nobody but this thread, or a WorkQueueJob's own: what a
    // Job's status speaks of is there.
    List<WorkerRecord> workers = leader.workers().workers();
    Duration wait = workers.stream().allMatch(ControlLoop::isNotWatched) ? LONGEST : POLL;
    for (StoredObject object : all) {
      String id = object.uid() + "/" + object.generation();
      Optional<Duration> next = guarded(id, object.key(), () -> one(object, jobs, workers, now));
      wait = Collections.min(List.of(wait, next.orElse(wait)));
    }
    List<String> uids = all.stream().map(StoredObject::uid).toList();
    for (StoredObject job : jobs) {
      Owner owner = job.owner();
      if (owner != null && !uids.contains(owner.uid()) && job.deletion() == null) {
        var unused = leader.objects().replace(job.deleting(Deletion.Policy.BACKGROUND, now));
      }
    }
    for (WorkerRecord worker : workers) {
      if (!uids.contains(worker.owner().uid())) {
        guarded(worker.uid(), worker.name(), () -> collect(worker, now));
      }
    }
    return wait.isNegative() ? Duration.ZERO : wait;
  }

  private static boolean isNotWatched(WorkerRecord worker) {
    return worker.phase().isEnd() || worker.owner().key().kind() == Kind.WORK_QUEUE_JOB;
  }

  /** What cannot be worked with must not hold up the others; the next round tries it again. */
  private Optional<Duration> guarded(String id, Object name, Supplier<Optional<Duration>> pass) {
    try {
      return pass.get();
    } catch (RuntimeException e) {
      ErrorKind kind = e instanceof GleanerException known ? known.kind() : null;
      if (kind == ErrorKind.TRANSIENT || e instanceof StoppedException) {
        throw e;
      }
      if (complained.add(id)) {
        leader.say(name + ": " + (kind == null ? "internal error: " + e : e.getMessage()));
      }
      return Optional.empty();
    }
  }

  private Optional<Duration> one(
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
      return Optional.of(POLL);
    }
    return object.key().kind() == Kind.CRON_JOB
        ? cronJobs.reconcile(object, jobs, now)
        : job(object, own, now);
  }

  /** Ends what goes before its owner, or lets it go, as Kubernetes' garbage collector does. */
  private void release(
      boolean orphan, List<StoredObject> jobs, List<WorkerRecord> workers, Instant now) {
    for (StoredObject job : jobs) {
      if (orphan || job.deletion() == null) {
        StoredObject going = job.deleting(Deletion.Policy.FOREGROUND, now);
        // Tried again if somebody changed it meanwhile: it is still in the list then.
        var unused = leader.objects().replace(orphan ? job.orphaned() : going);
      }
    }
    for (WorkerRecord worker : workers) {
      var unused = orphan ? leader.put(worker.orphaned()) : supervisor.end(worker, now);
    }
  }

  /** Ends a worker whose Job is gone; one that was left on purpose runs to its end. */
  private Optional<Duration> collect(WorkerRecord worker, Instant now) {
    var unused =
        worker.isOrphan() ? supervisor.look(worker, null, false, now) : supervisor.end(worker, now);
    return Optional.empty();
  }

  /** Look, decide, keep the status, act: cut off anywhere, it is made again. */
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
      // Somebody has changed the Job since: decided anew, by what it is now.
      return Optional.of(Duration.ZERO);
    }
    workers.carryOut(kept.get(), before, decision, programs, now);
    return decision.requeueAfter();
  }
}
