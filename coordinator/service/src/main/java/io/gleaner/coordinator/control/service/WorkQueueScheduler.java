package io.gleaner.coordinator.control.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.job.JobDecision;
import io.gleaner.coordinator.job.JobReconciler;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.job.JobStatus;
import io.gleaner.coordinator.job.manifest.JobStatusJson;
import io.gleaner.ledger.JobSummary;
import io.gleaner.process.DaemonThreads;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Gives each WorkQueueJob with something to do a thread, which then looks after it alone. */
final class WorkQueueScheduler {
  /** So many Jobs at once; more wait for their turn. Each has about ten threads. */
  static final int MOST = 32;

  private final WorkQueueContext context;
  private final InstantSource clock;
  private final int most;
  private final Map<String, WorkQueueRun> runs = new ConcurrentHashMap<>();

  WorkQueueScheduler(WorkQueueContext context, InstantSource clock, int most) {
    this.context = context;
    this.clock = clock;
    this.most = most;
  }

  /** Sees to it that a Job is looked after; live if it has workers that have not ended. */
  void attend(Leader leader, StoredObject object, boolean live) {
    runs.values().removeIf(WorkQueueRun::isOver);
    if (runs.containsKey(object.uid())) {
      return;
    }
    if (object.deletion() != null) {
      // Whatever its manifest says: one that cannot be read must be able to go.
      start(leader, object);
      return;
    }
    WorkQueueJob job = WorkQueueJob.of(object);
    JobStatus status = JobStatusJson.read(object.status());
    if (!hasWork(job, status, object.status(), live)) {
      if (changesByItself(job.spec().job(), status)) {
        new WorkQueueRun(leader, object, context, clock).rest(null);
      }
    } else if (runs.size() >= most) {
      new WorkQueueRun(leader, object, context, clock)
          .rest("It waits: %s Jobs run already.".formatted(most));
    } else {
      start(leader, object);
    }
  }

  private void start(Leader leader, StoredObject object) {
    WorkQueueRun run = new WorkQueueRun(leader, object, context, clock);
    runs.put(object.uid(), run);
    DaemonThreads.start("workqueuejob " + object.name(), run);
  }

  /** Those that run, as they were seen last. From any thread. */
  List<JobSummary> seen() {
    return runs.values().stream().flatMap(run -> run.seen().stream()).toList();
  }

  /** A Job that is suspended, with all its workers gone and its ledger knowing, takes no thread. */
  private static boolean hasWork(WorkQueueJob job, JobStatus status, JsonNode json, boolean live) {
    JobSpec spec = job.spec().job();
    boolean atRest = !json.has("items") || json.at("/items/suspended").asBoolean();
    boolean unfinished = !status.isFinished() && (live || !spec.suspend() || !atRest);
    return spec.isManagedHere() && (unfinished || job.owesAnswer(json));
  }

  /** Whether the status of a Job at rest is to change: to Suspended, or when it expires. */
  private boolean changesByItself(JobSpec spec, JobStatus status) {
    JobDecision decision = JobReconciler.reconcile(spec, status, List.of(), clock.instant());
    return !decision.status().equals(status) || !decision.actions().isEmpty();
  }

  /** Asks all to end, and does not wait: the workers run on, and the rest is read back. */
  void close() {
    runs.values().forEach(WorkQueueRun::stop);
  }
}
