package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.client.Applier;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.controller.cronjob.CronJob;
import io.gleaner.coordinator.controller.cronjob.CronJob.ObservedJob;
import io.gleaner.coordinator.controller.cronjob.CronJob.ObservedJob.State;
import io.gleaner.coordinator.controller.cronjob.CronJobDecision;
import io.gleaner.coordinator.controller.cronjob.CronJobDecision.CronJobAction;
import io.gleaner.coordinator.controller.cronjob.CronJobDecision.CronJobEvent;
import io.gleaner.coordinator.controller.cronjob.CronJobReconciler;
import io.gleaner.coordinator.controller.cronjob.CronJobSpec;
import io.gleaner.coordinator.controller.cronjob.CronJobStatus;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reconciles CronJobs. Each pass observes the Jobs, decides, acts, and stores the status last. */
final class CronJobController {
  /**
   * What the last reconciliation of a CronJob saw, and when the next one is due if nothing changes.
   */
  private record Observation(String schedule, String seen, Instant due) {}

  private final Leader leader;
  private final ZoneId localZone;
  private final Map<String, Observation> observations = new HashMap<>();

  CronJobController(Leader leader, ZoneId localZone) {
    this.leader = leader;
    this.localZone = localZone;
  }

  /**
   * Reconciles a CronJob if it or its Jobs have changed, or if it is due. Returns the time until it
   * is next due, or empty if only a change can make it due.
   */
  Optional<Duration> reconcile(StoredObject object, List<StoredObject> jobs, Instant now) {
    CronJobSpec spec = CronJobSpec.read(object.spec());
    CronJobStatus status = CronJobStatus.read(object.status());
    CronJob cronJob =
        new CronJob(object.name(), object.createdAt(), object.deletion() != null, localZone, spec);
    List<ObservedJob> observed =
        jobs.stream()
            // A Job with another owner matters only if it has a name that this CronJob might need.
            .filter(job -> job.belongsTo(object) || job.name().startsWith(object.name() + "-"))
            .map(job -> observed(object, job))
            .toList();
    String schedule = spec.schedule() + "\n" + spec.timeZone();
    String seen = object.generation() + "\n" + object.status() + "\n" + observed;
    Observation last = observations.get(object.uid());
    if (last != null && !last.schedule().equals(schedule)) {
      // As in Kubernetes, start times of the new schedule that are already past are skipped.
      Optional<Duration> wait = CronJobReconciler.afterScheduleChange(cronJob, status, now);
      last = new Observation(schedule, seen, wait.map(now::plus).orElse(Instant.MAX));
      observations.put(object.uid(), last);
    }
    if (last != null && last.seen().equals(seen) && now.isBefore(last.due())) {
      return Optional.of(last.due())
          .filter(Instant.MAX::isAfter)
          .map(due -> Duration.between(now, due));
    }
    CronJobDecision decision = CronJobReconciler.reconcile(cronJob, status, observed, now);
    decision.actions().forEach(action -> act(object, jobs, action, now));
    decision.events().forEach(event -> leader.say(object.key() + ": " + event.message()));
    leader.tell(object, decision.events().stream().map(event -> toEvent(event, now)).toList());
    Optional<StoredObject> kept = leader.keep(object, decision.status().json());
    if (kept.isEmpty()) {
      return Optional.of(Duration.ZERO);
    }
    seen = object.generation() + "\n" + kept.get().status() + "\n" + observed;
    Instant due = decision.requeueAfter().map(now::plus).orElse(Instant.MAX);
    observations.put(object.uid(), new Observation(schedule, seen, due));
    return decision.requeueAfter();
  }

  private static Event toEvent(CronJobEvent event, Instant now) {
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
      // The name is derived from the scheduled time, so a second attempt finds it taken and does
      // nothing.
      leader.objects().create(job);
    } else {
      // Delete in the background: the control loop later stops the workers whose Job is gone.
      jobs.stream()
          .filter(job -> job.name().equals(action.name()))
          .forEach(job -> leader.objects().remove(job.key(), job.uid()));
    }
  }
}
