package io.gleaner.coordinator.applied.loop;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.RetryRequest;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.controller.job.JobCondition;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobDecision;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import io.gleaner.coordinator.launch.ReportedSize;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkerPool.Status;
import io.gleaner.coordinator.lifecycle.ExcusedDeaths;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages the workers and the status of an applied WorkQueueJob. Every decision is stored before it
 * is carried out, so the next coordinator can continue from it. An interrupted reconciliation is
 * simply repeated.
 */
final class RecordedWorkerPool implements WorkerPool {
  /** The minimum interval between writes of a status in which only the item counts have changed. */
  private static final Duration COUNTS_WRITE_INTERVAL = Duration.ofSeconds(1);

  /**
   * The status field with the latest item counts. A plain Job's status has neither this field nor
   * {@code retried}, which holds the reply to a retry request.
   */
  private static final String ITEMS = "items";

  private static final String RETRIED = "retried";

  /**
   * The pool's status once it no longer manages the workers, for example because the Job is gone or
   * is being deleted. Other code then stops or adopts them.
   */
  private static final Status RELEASED = new Status(0, true, Optional.empty());

  private final Leader leader;
  private final ObjectKey key;
  private final String uid;
  private final WorkQueueContext context;
  private final RecordedWorkers workers;
  private final AppliedLedger ledger;
  private final InstantSource clock;
  private final RecordedDeaths deaths;
  private final ReportedSize size = new ReportedSize();
  private Instant written = Instant.MIN;
  private Status status = new Status(0, false, Optional.empty());
  private long missingResults;
  private @Nullable ObjectNode answer;
  private @Nullable WorkQueueJob job;
  private @Nullable ObjectNode manifest;

  /** The operations that the pool needs from the Job's ledger. */
  interface AppliedLedger {
    /**
     * Sends a request to the ledger. The function builds the request from the current leader token.
     */
    LedgerReply ask(LongFunction<LedgerRequest> request);

    /** Returns a reader of the items' outcomes. */
    ExcusedDeaths.Outcomes outcomes();

    /**
     * Queues the given dead letters again, or all of them if the list is empty. Returns a message
     * with the result.
     */
    String putBack(List<Long> indexes);
  }

  RecordedWorkerPool(
      Leader leader,
      StoredObject object,
      WorkQueueContext context,
      RecordedWorkers workers,
      AppliedLedger ledger,
      InstantSource clock) {
    this.leader = leader;
    this.key = object.key();
    this.uid = object.uid();
    this.context = context;
    this.workers = workers;
    this.ledger = ledger;
    this.clock = clock;
    this.deaths = new RecordedDeaths(leader, ledger);
  }

  @Override
  public void observe(Backlog backlog) {
    size.observe(
        backlog, workers.all().stream().map(WorkerRecord::uid).collect(Collectors.toSet()));
  }

  @Override
  public Optional<List<Size>> largestWorkers() {
    return size.get().map(List::of);
  }

  @Override
  public void tick(JobSnapshot job, boolean ready, Instant now) {
    look(job, ready, true, null);
  }

  /**
   * Supervises the existing workers without the ledger, and starts no new ones. A non-null {@code
   * problem} is shown in the Job's status.
   */
  void hold(@Nullable String problem) {
    look(null, false, true, problem);
  }

  /** Sets how many results the status reports as missing from this coordinator's file. */
  void lacks(long results) {
    missingResults = results;
  }

  /**
   * Tries to record the Job's final status, once all its results are collected. Returns false if
   * the caller must try again.
   */
  boolean settle(JobSnapshot end) {
    look(end, false, false, null);
    return status.finished();
  }

  @Override
  public Status status() {
    return status;
  }

  /** Stops managing the workers. They keep running, and the next coordinator adopts them. */
  @Override
  public void dismiss(Instant now) {
    status = RELEASED;
  }

  private void look(@Nullable JobSnapshot seen, boolean ready, boolean open, @Nullable String why) {
    try {
      status =
          leader
              .find(key, uid)
              .filter(object -> object.deletion() == null)
              .map(object -> reconcile(object, seen, ready, open, why))
              .orElse(RELEASED);
    } catch (GleanerException e) {
      workers.invalidate();
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
    }
  }

  private Status reconcile(
      StoredObject object,
      @Nullable JobSnapshot seen,
      boolean ready,
      boolean open,
      @Nullable String problem) {
    Instant now = clock.instant();
    WorkQueueJob job = job(object);
    // While running items finish, the workers are treated as those of a Job that is not suspended.
    boolean draining =
        job.spec().job().suspend()
            && object.finishesRunningItems()
            && (seen == null ? workers.atWork() > 0 : !seen.view().suspended());
    JobSpec spec = draining ? job.spec().job().withSuspend(false) : job.spec().job();
    JobStatus before = JobStatusJson.read(object.status());
    Set<String> known = workers.uncounted(before);
    WorkerPrograms programs = context.programs(job);
    workers.look(programs, false, now);
    boolean killed = killCutOff();
    Set<String> ends = workers.uncounted(before);
    if (seen != null) {
      workers.forgetVanished(seen, now);
      deaths.notice(workers.observed(job.container().container()), spec, before, seen, now);
    }
    if (killed || !known.containsAll(ends) || (seen == null && !ends.isEmpty())) {
      // Whether an ended worker succeeded depends on the ledger, so wait for a summary that was
      // read after its end.
      return new Status(workers.atWork(), false, status.failure());
    }
    boolean active = seen != null && !seen.ended();
    if (active) {
      answer(job, object.status());
    }
    boolean suspensionInSync =
        seen != null
            && seen.view().suspended() == spec.suspend()
            && seen.view().draining() == draining;
    if (active && !suspensionInSync) {
      ledger.ask(token ->
          draining
              ? new LedgerRequest.Drain(token)
              : new LedgerRequest.Suspend(token, spec.suspend()));
    }
    JobDecision decision =
        WorkQueueReconciler.of(
            spec,
            deaths.counted(before),
            workers.observed(job.container().container()),
            seen,
            uncountable(seen != null && seen.view().phase() == Phase.COMPLETE),
            ready && suspensionInSync,
            open,
            now);
    ObjectNode after = JobStatusJson.write(decision.status());
    JsonNode items = seen == null ? object.status().get(ITEMS) : items(seen, job);
    JsonNode retried = answer == null ? object.status().get(RETRIED) : answer;
    Optional.ofNullable(items).ifPresent(value -> after.set(ITEMS, value));
    Optional.ofNullable(retried).ifPresent(value -> after.set(RETRIED, value));
    Optional.ofNullable(problem).ifPresent(value -> after.put("trouble", value));
    Optional<StoredObject> kept = keep(object, after, now);
    if (kept.isEmpty()) {
      // The Job was changed concurrently. The next reconciliation decides again from its new state.
      return new Status(workers.atWork(), false, status.failure());
    }
    deaths.stored(kept.get(), spec, before, decision.status(), now);
    workers.carryOut(kept.get(), before, decision, programs, now);
    boolean idle = spec.suspend() && suspensionInSync && Leader.hasStatus(kept.get(), after);
    boolean over = seen != null && seen.view().isOver();
    return new Status(
        workers.atWork(),
        open ? over || idle : decision.status().isFinished(),
        decision.status().condition(ConditionType.FAILURE_TARGET).map(JobCondition::reason));
  }

  /**
   * Stops the workers whose embedded servers ended with an earlier coordinator, and returns true if
   * there are any. They must end before new workers start.
   */
  private boolean killCutOff() {
    List<WorkerRecord> cutOff =
        workers.all().stream()
            .filter(it -> !it.phase().isEnd() && context.isCutOff(it.createdAt()))
            .toList();
    for (WorkerRecord worker : cutOff) {
      if (worker.phase() == WorkerRecord.PodPhase.PENDING) {
        // The worker may be starting right now. stop() either prevents the start or terminates it.
        leader.runner().stop(worker);
      } else {
        leader.runner().kill(worker);
      }
    }
    return !cutOff.isEmpty();
  }

  /**
   * Carries out the Job's retry request, if it has one that is unanswered. Carrying it out twice is
   * harmless.
   */
  void answer(WorkQueueJob job, JsonNode status) {
    RetryRequest request = job.retry();
    boolean answered = request != null && answer != null && request.isAnswered(answer);
    if (request != null && !answered && job.hasPendingRetry(status)) {
      answer = request.answer(ledger.putBack(request.indexes()));
    }
  }

  /**
   * Returns the parsed Job. It is parsed again only when the manifest changes, because it may have
   * a long list of items.
   */
  private WorkQueueJob job(StoredObject object) {
    WorkQueueJob known = job;
    if (known == null || !object.manifest().equals(manifest)) {
      known = WorkQueueJob.of(object);
      job = known;
      manifest = object.manifest();
    }
    return known;
  }

  /**
   * Returns the uids of the ended workers that count neither as successes nor as failures: those
   * that were excused, lost their servers, or exited with 0 although the ledger is not complete.
   */
  private Set<String> uncountable(boolean complete) {
    return workers.all().stream()
        .filter(worker ->
            worker.phase() == WorkerRecord.PodPhase.SUCCEEDED
                ? !complete
                : worker.phase() == WorkerRecord.PodPhase.FAILED
                    && (context.isCutOff(worker.createdAt())
                        || deaths.excused().contains(worker.uid())))
        .map(WorkerRecord::uid)
        .collect(Collectors.toSet());
  }

  /**
   * Stores the status if it has changed, and returns the object, or empty after a concurrent
   * change. If only the item counts differ, it writes at most once per {@link
   * #COUNTS_WRITE_INTERVAL}.
   */
  private Optional<StoredObject> keep(StoredObject object, ObjectNode status, Instant now) {
    ObjectNode known = object.status().deepCopy();
    known.replace(ITEMS, status.get(ITEMS));
    boolean countsOnly = known.toString().equals(status.toString());
    if (Leader.hasStatus(object, status)
        || (countsOnly && now.isBefore(written.plus(COUNTS_WRITE_INTERVAL)))) {
      return Optional.of(object);
    }
    written = now;
    return leader.keep(object, status);
  }

  /** Builds {@code status.items}: the ledger's item counts and the path of the results file. */
  private ObjectNode items(JobSnapshot summary, WorkQueueJob job) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("done", summary.done()).put("failed", summary.failed());
    json.put("filled", summary.filled()).put("results", context.files(job).results().toString());
    if (missingResults > 0) {
      json.put("missingResults", missingResults);
    }
    if (summary.view().suspended()) {
      json.put("suspended", true);
    }
    if (summary.total() >= 0) {
      json.put("total", summary.total());
    }
    return json;
  }
}
