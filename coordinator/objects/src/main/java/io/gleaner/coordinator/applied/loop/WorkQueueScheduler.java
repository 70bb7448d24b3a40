package io.gleaner.coordinator.applied.loop;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.controller.job.JobDecision;
import io.gleaner.coordinator.controller.job.JobReconciler;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.jvm.DaemonThreads;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Starts one thread for each WorkQueueJob that has work to do. That thread alone then manages the
 * Job.
 */
final class WorkQueueScheduler {
  /**
   * The maximum number of Jobs that run at once; further Jobs wait. Each running Job uses about ten
   * threads.
   */
  static final int MAX_RUNNING = 32;

  private final WorkQueueContext context;
  private final InstantSource clock;
  private final int maxRunning;
  private final Map<String, WorkQueueRun> runs = new ConcurrentHashMap<>();

  WorkQueueScheduler(WorkQueueContext context, InstantSource clock, int maxRunning) {
    this.context = context;
    this.clock = clock;
    this.maxRunning = maxRunning;
  }

  /**
   * Starts a thread for the Job if it needs one, and otherwise updates its status. {@code live} is
   * true if the Job has workers that have not ended.
   */
  void attend(Leader leader, StoredObject object, boolean live) {
    runs.values().removeIf(WorkQueueRun::isOver);
    if (runs.containsKey(object.uid())) {
      return;
    }
    if (object.deletion() != null) {
      // Do not parse the manifest: a Job must be deletable even if its manifest is unreadable.
      start(leader, object);
      return;
    }
    WorkQueueJob job = WorkQueueJob.of(object);
    JobStatus status = JobStatusJson.read(object.status());
    if (!hasWork(job, status, object.status(), live)) {
      if (needsIdleUpdate(job.spec().job(), status)) {
        new WorkQueueRun(leader, object, context, clock).rest(null);
      }
    } else if (runs.size() >= maxRunning) {
      new WorkQueueRun(leader, object, context, clock)
          .rest("It waits: %s Jobs run already.".formatted(maxRunning));
    } else {
      start(leader, object);
    }
  }

  private void start(Leader leader, StoredObject object) {
    WorkQueueRun run = new WorkQueueRun(leader, object, context, clock);
    runs.put(object.uid(), run);
    DaemonThreads.start("workqueuejob " + object.name(), run);
  }

  /** Returns the latest summary of each running Job. Any thread may call this. */
  List<WatchedJob> seen() {
    return runs.values().stream().flatMap(run -> run.seen().stream()).toList();
  }

  /**
   * Returns true if the Job needs a thread. A suspended Job needs none once its workers are gone
   * and its ledger is suspended too.
   */
  private static boolean hasWork(WorkQueueJob job, JobStatus status, JsonNode json, boolean live) {
    JobSpec spec = job.spec().job();
    boolean ledgerIdle = !json.has("items") || json.at("/items/suspended").asBoolean();
    boolean unfinished = !status.isFinished() && (live || !spec.suspend() || !ledgerIdle);
    return spec.isManagedHere() && (unfinished || job.hasPendingRetry(json));
  }

  /**
   * Returns true if an idle Job needs an update, because it must be marked Suspended or its time to
   * live has expired.
   */
  private boolean needsIdleUpdate(JobSpec spec, JobStatus status) {
    JobDecision decision = JobReconciler.reconcile(spec, status, List.of(), clock.instant());
    return !decision.status().equals(status) || !decision.actions().isEmpty();
  }

  /**
   * Asks the threads of all Jobs to stop, without waiting. The workers keep running, and the next
   * leader reads the Jobs' state from the store.
   */
  void close() {
    runs.values().forEach(WorkQueueRun::stop);
  }
}
