package io.gleaner.coordinator.control.service;

import io.gleaner.coordinator.control.Event;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.control.client.Applier;
import io.gleaner.coordinator.cron.CronJob;
import io.gleaner.coordinator.cron.CronJob.ObservedJob;
import io.gleaner.coordinator.cron.CronJob.ObservedJob.State;
import io.gleaner.coordinator.cron.CronJobDecision;
import io.gleaner.coordinator.cron.CronJobDecision.CronJobAction;
import io.gleaner.coordinator.cron.CronJobDecision.CronJobEvent;
import io.gleaner.coordinator.cron.CronJobReconciler;
import io.gleaner.coordinator.cron.CronJobSpec;
import io.gleaner.coordinator.cron.CronJobStatus;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobStatus;
import io.gleaner.coordinator.job.manifest.JobStatusJson;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reconciliations of CronJobs: look, decide, act, and keep the status last. */
final class CronJobController {
  /** What was seen of a CronJob last, and when it is to be looked at again without a change. */
  private record Look(String schedule, String seen, Instant due) {}

  private final Leader leader;
  private final ZoneId localZone;
  private final Map<String, Look> looks = new HashMap<>();

  CronJobController(Leader leader, ZoneId localZone) {
    this.leader = leader;
    this.localZone = localZone;
  }

  /** Reconciles, if something has changed or it is time to; returns when it is time again. */
  Optional<Duration> reconcile(StoredObject object, List<StoredObject> jobs, Instant now) {
    CronJobSpec spec = CronJobSpec.read(object.spec());
    CronJobStatus status = CronJobStatus.read(object.status());
    CronJob cronJob =
        new CronJob(object.name(), object.createdAt(), object.deletion() != null, localZone, spec);
    List<ObservedJob> observed =
        jobs.stream()
            // Jobs of others are of interest only where a start would want their name.
            .filter(job -> job.belongsTo(object) || job.name().startsWith(object.name() + "-"))
            .map(job -> observed(object, job))
            .toList();
    String schedule = spec.schedule() + "\n" + spec.timeZone();
    String seen = object.generation() + "\n" + object.status() + "\n" + observed;
    Look last = looks.get(object.uid());
    if (last != null && !last.schedule().equals(schedule)) {
      // As Kubernetes does: times that the new schedule had in the past are passed over.
      Optional<Duration> wait = CronJobReconciler.afterScheduleChange(cronJob, status, now);
      last = new Look(schedule, seen, wait.map(now::plus).orElse(Instant.MAX));
      looks.put(object.uid(), last);
    }
    if (last != null && last.seen().equals(seen) && now.isBefore(last.due())) {
      return Optional.of(last.due())
          .filter(Instant.MAX::isAfter)
          .map(due -> Duration.between(now, due));
    }
    CronJobDecision decision = CronJobReconciler.reconcile(cronJob, status, observed, now);
    decision.actions().forEach(action -> act(object, jobs, action, now));
    decision.events().forEach(event -> leader.say(object.key() + ": " + event.message()));
    leader.tell(object, decision.events().stream().map(event -> told(event, now)).toList());
    Optional<StoredObject> kept = leader.keep(object, decision.status().json());
    if (kept.isEmpty()) {
      return Optional.of(Duration.ZERO);
    }
    seen = object.generation() + "\n" + kept.get().status() + "\n" + observed;
    Instant due = decision.requeueAfter().map(now::plus).orElse(Instant.MAX);
    looks.put(object.uid(), new Look(schedule, seen, due));
    return decision.requeueAfter();
  }

  private static Event told(CronJobEvent event, Instant now) {
    Event.Type type = event.reason().isWarning() ? Event.Type.WARNING : Event.Type.NORMAL;
    return Event.of(type, "cronjob-controller", event.reason().text(), event.message(), now);
  }

  private static ObservedJob observed(StoredObject cronJob, StoredObject job) {
    JobStatus status = JobStatusJson.read(job.status());
    State end = status.is(ConditionType.COMPLETE) ? State.COMPLETE : State.FAILED;
    return new ObservedJob(
        job.name(),
        job.belongsTo(cronJob),
        status.isFinished() ? end : State.UNFINISHED,
        status.startTime(),
        status.completionTime());
  }

  private void act(
      StoredObject cronJob, List<StoredObject> jobs, CronJobAction action, Instant now) {
    if (action instanceof CronJobAction.Create create) {
      StoredObject job = Applier.instance(cronJob, create.name(), create.annotations(), now);
      // A name that is taken is the lock that keeps one start from being made twice.
      var unused = leader.objects().create(job);
    } else {
      // In the background: their workers are collected afterwards.
      jobs.stream()
          .filter(job -> job.name().equals(action.name()))
          .forEach(job -> leader.objects().remove(job.key(), job.uid()));
    }
  }
}
