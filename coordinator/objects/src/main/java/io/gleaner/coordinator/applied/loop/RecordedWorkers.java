package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.manifest.NameSuffix;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.controller.job.CompletionSlot;
import io.gleaner.coordinator.controller.job.JobCondition;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobDecision;
import io.gleaner.coordinator.controller.job.JobDecision.JobAction;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.ObservedWorker;
import io.gleaner.coordinator.controller.job.ObservedWorker.PodCondition;
import io.gleaner.coordinator.controller.job.ObservedWorker.WorkerPhase;
import io.gleaner.coordinator.controller.job.ObservedWorker.WorkerPhase.ContainerExit;
import io.gleaner.ledger.JobSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The worker records of one Job. They are read once and cached, because nothing else changes them
 * while this instance is in use.
 */
final class RecordedWorkers {
  private static final String CONTROLLER = "job-controller";
  private static final int MAX_NAME_LENGTH = 63;

  /** The exit code to assume when a worker's real one is unknown (128 + SIGKILL). */
  private static final int KILLED = 137;

  /** How long a new worker may take to register with the ledger. */
  private static final Duration REGISTRATION_TIME = Duration.ofSeconds(30);

  private final Leader leader;
  private final WorkerSupervisor supervisor;
  private final String uid;
  private final Random random = new Random();
  private @Nullable List<WorkerRecord> known;

  /**
   * Creates the records of the Job with this uid. If {@code known} is null, they are read from the
   * store on first use.
   */
  RecordedWorkers(
      Leader leader, WorkerSupervisor supervisor, String uid, @Nullable List<WorkerRecord> known) {
    this.leader = leader;
    this.supervisor = supervisor;
    this.uid = uid;
    this.known = known == null ? null : new ArrayList<>(known);
  }

  List<WorkerRecord> all() {
    List<WorkerRecord> all = known;
    if (all == null) {
      all = new ArrayList<>(leader.workers().workers());
      all.removeIf(worker -> !worker.owner().uid().equals(uid));
      known = all;
    }
    return all;
  }

  /** Discards the cached records. Call it after an error that leaves it unclear what was stored. */
  void invalidate() {
    known = null;
  }

  /**
   * Polls each worker, and starts or stops its program if that is due. If {@code restarts} is true,
   * a failed program is restarted within the same worker.
   */
  void look(WorkerPrograms programs, boolean restarts, Instant now) {
    all().replaceAll(worker -> supervisor.look(worker, programs, restarts, now));
  }

  /**
   * Removes the records of another machine's workers that the ledger no longer hears from, as
   * Kubernetes removes the pods of a lost node. This coordinator cannot see their processes, so
   * they would count as active for ever.
   */
  void forgetVanished(JobSnapshot job, Instant now) {
    Set<String> live =
        job.workers().stream()
            .filter(job::isLive)
            .map(it -> it.info().id())
            .collect(Collectors.toSet());
    List<WorkerRecord> vanished =
        all().stream()
            .filter(
                it -> !it.phase().isEnd() && !live.contains(it.uid()) && !supervisor.isLocal(it))
            .filter(it -> job.ended() || now.isAfter(it.createdAt().plus(REGISTRATION_TIME)))
            .toList();
    vanished.forEach(leader::forget);
    all().removeAll(vanished);
  }

  List<ObservedWorker> observed(String container) {
    return all().stream().map(worker -> observed(worker, container)).toList();
  }

  private static ObservedWorker observed(WorkerRecord it, String container) {
    ProgramRun run = it.run();
    Instant start = run == null ? it.createdAt() : run.startedAt();
    Instant end = run == null || run.finishedAt() == null ? it.createdAt() : run.finishedAt();
    Integer code = run == null ? null : run.exitCode();
    // Without an exit code, the machine went down or the supervising shell was killed. That is a
    // disruption and not the program's fault.
    boolean lost = code == null && it.stopAskedAt() == null;
    ContainerExit exit = new ContainerExit(container, code == null ? KILLED : code);
    WorkerPhase phase =
        switch (it.phase()) {
          case PENDING -> new WorkerPhase.Pending();
          case RUNNING -> new WorkerPhase.Running(start);
          case BACKING_OFF -> new WorkerPhase.Running(null);
          case SUCCEEDED -> new WorkerPhase.Succeeded(end);
          case FAILED ->
              lost
                  ? new WorkerPhase.Failed(end, List.of(), List.of(PodCondition.DISRUPTION_TARGET))
                  : new WorkerPhase.Failed(end, List.of(exit), List.of());
        };
    return new ObservedWorker(
        it.uid(), it.place(), it.createdAt(), it.restarts(), it.stopAskedAt(), phase);
  }

  /**
   * Carries out a decision and records its events. The decision's status must already be stored.
   */
  void carryOut(
      StoredObject job,
      JobStatus before,
      JobDecision decision,
      WorkerPrograms programs,
      Instant now) {
    List<Event> events = new ArrayList<>();
    for (JobAction action : decision.actions()) {
      if (action instanceof JobAction.Start start) {
        WorkerRecord worker = leader.put(record(job, start.place(), programs, now));
        all().add(worker);
        events.add(eventFor("SuccessfulCreate", "Created pod: " + worker.name(), now));
        all().set(all().size() - 1, supervisor.start(worker, programs, now));
      } else if (action instanceof JobAction.Stop stop) {
        int index = all().stream().map(WorkerRecord::uid).toList().indexOf(stop.workerId());
        WorkerRecord asked = leader.put(all().get(index).stopping(now));
        events.add(eventFor("SuccessfulDelete", "Deleted pod: " + asked.name(), now));
        all().set(index, supervisor.look(asked, null, false, now));
      } else {
        // The Job's time to live has expired. Delete it in the foreground, as Kubernetes' TTL
        // controller does.
        leader.objects().replace(job.deleting(Deletion.Policy.FOREGROUND, now));
      }
    }
    decision.status().conditions().stream()
        .filter(condition -> !before.conditions().contains(condition))
        .flatMap(condition -> eventFor(condition, now))
        .forEach(events::add);
    leader.tell(job, events);
    // Kubernetes deletes the pods that a failing Job stops. Here they stay, because their logs are
    // what explains the failure.
    if (!decision.status().is(ConditionType.FAILURE_TARGET)) {
      forgetStopped(decision.status().settled());
    }
  }

  /**
   * Removes the workers that were stopped and are counted in the status. Workers that ended by
   * themselves are kept, so that users can read their logs.
   */
  private void forgetStopped(Set<String> settled) {
    List<WorkerRecord> gone =
        all().stream()
            .filter(it -> it.phase().isEnd() && it.stopAskedAt() != null)
            .filter(it -> settled.contains(it.uid()))
            .toList();
    gone.forEach(leader::forget);
    all().removeAll(gone);
  }

  /**
   * Returns the event that Kubernetes' Job controller emits for a new condition, if there is one.
   */
  private static Stream<Event> eventFor(JobCondition condition, Instant now) {
    return switch (condition.type()) {
      case SUSPENDED ->
          Stream.of(
              eventFor(condition.status() ? "Suspended" : "Resumed", condition.message(), now));
      case COMPLETE -> Stream.of(eventFor("Completed", "Job completed", now));
      case FAILED ->
          Stream.of(
              Event.of(
                  Event.Type.WARNING, CONTROLLER, condition.reason(), condition.message(), now));
      case SUCCESS_CRITERIA_MET, FAILURE_TARGET -> Stream.empty();
    };
  }

  private static Event eventFor(String reason, String message, Instant now) {
    return Event.of(Event.Type.NORMAL, CONTROLLER, reason, message, now);
  }

  private WorkerRecord record(
      StoredObject job, CompletionSlot place, WorkerPrograms programs, Instant now) {
    String name = podName(job.name(), place.index());
    String id = "%s-%08x".formatted(name, random.nextInt());
    return new WorkerRecord(
        name,
        id,
        job.asOwner(),
        all().size(),
        place,
        now,
        null,
        leader.node(),
        leader.runner().logFile(id),
        WorkerRecord.PodPhase.PENDING,
        0,
        null,
        programs.graceSeconds(),
        null);
  }

  /**
   * Generates a name as Kubernetes does for a Job's pods: {@code pi-x7k2p}, or {@code pi-3-x7k2p}
   * with a completion index.
   */
  private String podName(String job, @Nullable Integer index) {
    String end = (index == null ? "-" : "-" + index + "-") + NameSuffix.random();
    return job.substring(0, Math.min(job.length(), MAX_NAME_LENGTH - end.length())) + end;
  }

  long atWork() {
    return all().stream().filter(worker -> !worker.phase().isEnd()).count();
  }

  /**
   * Returns the uids of the workers that have ended but are not yet counted in the given status.
   */
  Set<String> uncounted(JobStatus status) {
    return all().stream()
        .filter(worker -> worker.phase().isEnd() && !status.settled().contains(worker.uid()))
        .map(WorkerRecord::uid)
        .collect(Collectors.toSet());
  }

  /** Stops all workers and removes those that have ended. Returns true when none is left. */
  boolean end(Instant now) {
    all().replaceAll(worker -> supervisor.end(worker, now));
    all().removeIf(worker -> worker.phase().isEnd());
    return all().isEmpty();
  }

  void orphan() {
    all().forEach(worker -> leader.put(worker.orphaned()));
  }
}
