package io.gleaner.coordinator.control.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.control.RetryRequest;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.control.WorkerRecord;
import io.gleaner.coordinator.job.JobCondition;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobDecision;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.job.JobStatus;
import io.gleaner.coordinator.job.manifest.JobStatusJson;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkerPool.Status;
import io.gleaner.coordinator.runner.ExcusedDeaths;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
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
 * The workers of an applied WorkQueueJob, and its status. Both are recorded before anything is done
 * about them, and so outlive this coordinator. A look that was cut off is made again.
 */
final class RecordedWorkerPool implements WorkerPool {
  /** So often the figures of a Job are kept of which nothing else has changed. */
  private static final Duration FIGURES_EVERY = Duration.ofSeconds(1);

  /** What its status has beside a Job's: the last known figures, and what came of a request. */
  private static final String ITEMS = "items";

  private static final String RETRIED = "retried";

  /** Of a Job that is not there any more, or is to be deleted: somebody else ends its workers. */
  private static final Status LET_GO = new Status(0, true, Optional.empty());

  private final Leader leader;
  private final ObjectKey key;
  private final String uid;
  private final WorkQueueContext context;
  private final RecordedWorkers workers;
  private final AppliedLedger ledger;
  private final InstantSource clock;
  private final RecordedDeaths deaths;
  private Instant written = Instant.MIN;
  private Status status = new Status(0, false, Optional.empty());
  private @Nullable ObjectNode answer;
  private @Nullable WorkQueueJob job;
  private @Nullable ObjectNode manifest;

  /** What an applied Job has done in its ledger. */
  interface AppliedLedger {
    /** Asks the ledger for something under the token of the lead. */
    LedgerReply ask(LongFunction<LedgerRequest> request);

    /** Returns a reader of what has become of the items. */
    ExcusedDeaths.Outcomes outcomes();

    /** Puts dead letters back, all if none is named; returns what came of it, as a sentence. */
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
  public void tick(JobSummary job, boolean ready, Instant now) {
    look(job, ready, true, null);
  }

  /** Looks after the workers while the ledger is not known; none is started. */
  void hold(@Nullable String problem) {
    look(null, false, true, problem);
  }

  /** Whether the status says that the Job has ended, with all its results; else ask again. */
  boolean settle(JobSummary end) {
    look(end, false, false, null);
    return status.finished();
  }

  @Override
  public Status status() {
    return status;
  }

  /** Lets go of the workers, which run on: the next coordinator finds them. */
  @Override
  public void dismiss(Instant now) {
    status = LET_GO;
  }

  private void look(@Nullable JobSummary seen, boolean ready, boolean open, @Nullable String why) {
    try {
      status =
          leader
              .find(key, uid)
              .filter(object -> object.deletion() == null)
              .map(object -> reconcile(object, seen, ready, open, why))
              .orElse(LET_GO);
    } catch (GleanerException e) {
      workers.readAgain();
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
    }
  }

  private Status reconcile(
      StoredObject object,
      @Nullable JobSummary seen,
      boolean ready,
      boolean open,
      @Nullable String problem) {
    Instant now = clock.instant();
    WorkQueueJob job = job(object);
    JobSpec spec = job.spec().job();
    JobStatus before = JobStatusJson.read(object.status());
    Set<String> known = workers.uncounted(before);
    WorkerPrograms programs = context.programs(job);
    workers.look(programs, false, now);
    boolean killed = killCutOff();
    Set<String> ends = workers.uncounted(before);
    if (seen != null) {
      deaths.notice(workers.observed(job.container().container()), spec, before, seen, now);
    }
    if (killed || !known.containsAll(ends) || (seen == null && !ends.isEmpty())) {
      // What a worker's end means is for the ledger to say: it is judged by what that shows later.
      return new Status(workers.atWork(), false, status.failure());
    }
    boolean active = seen != null && !seen.ended();
    if (active) {
      answer(job, object.status());
    }
    boolean asWished = seen != null && seen.view().suspended() == spec.suspend();
    if (active && !asWished) {
      ledger.ask(token -> new LedgerRequest.Suspend(token, spec.suspend()));
    }
    JobDecision decision =
        WorkQueueReconciler.of(
            spec,
            deaths.counted(before),
            workers.observed(job.container().container()),
            seen,
            silent(seen != null && seen.view().phase() == Phase.COMPLETE),
            ready && asWished,
            open,
            now);
    ObjectNode after = JobStatusJson.write(decision.status());
    JsonNode items = seen == null ? object.status().get(ITEMS) : items(seen, job);
    JsonNode retried = answer == null ? object.status().get(RETRIED) : answer;
    Optional.ofNullable(items).ifPresent(there -> after.set(ITEMS, there));
    Optional.ofNullable(retried).ifPresent(there -> after.set(RETRIED, there));
    Optional.ofNullable(problem).ifPresent(there -> after.put("trouble", there));
    Optional<StoredObject> kept = keep(object, after, now);
    if (kept.isEmpty()) {
      // Somebody has changed the Job since: decided anew, by what it is now.
      return new Status(workers.atWork(), false, status.failure());
    }
    deaths.stored(kept.get(), spec, before, decision.status(), now);
    workers.carryOut(kept.get(), before, decision, programs, now);
    boolean atRest = spec.suspend() && asWished && Leader.isKept(kept.get(), after);
    boolean over = seen != null && seen.view().isOver();
    return new Status(
        workers.atWork(),
        open ? over || atRest : decision.status().isFinished(),
        decision.status().condition(ConditionType.FAILURE_TARGET).map(JobCondition::reason));
  }

  /** Kills those whose servers are gone, if any: they must have ended before others begin. */
  private boolean killCutOff() {
    List<WorkerRecord> cutOff =
        workers.all().stream()
            .filter(it -> !it.phase().isEnd() && context.isCutOff(it.createdAt()))
            .toList();
    for (WorkerRecord worker : cutOff) {
      if (worker.phase() == WorkerRecord.PodPhase.PENDING) {
        // Its start may be under way: it is asked not to be made, or to end.
        var unused = leader.runner().stop(worker);
      } else {
        leader.runner().kill(worker);
      }
    }
    return !cutOff.isEmpty();
  }

  /** Puts dead letters back if that was asked for and not answered yet; twice does no harm. */
  void answer(WorkQueueJob job, JsonNode status) {
    RetryRequest request = job.retry();
    boolean told = request != null && answer != null && request.isAnswered(answer);
    if (request != null && !told && job.owesAnswer(status)) {
      answer = request.answer(ledger.putBack(request.indexes()));
    }
  }

  /** Read only when it has changed: it may have a long list of items. */
  private WorkQueueJob job(StoredObject object) {
    WorkQueueJob known = job;
    if (known == null || !object.manifest().equals(manifest)) {
      known = WorkQueueJob.of(object);
      job = known;
      manifest = object.manifest();
    }
    return known;
  }

  /** Workers whose ends say nothing: excused, without servers, or done where the ledger is not. */
  private Set<String> silent(boolean complete) {
    return workers.all().stream()
        .filter(
            worker ->
                worker.phase() == WorkerRecord.PodPhase.SUCCEEDED
                    ? !complete
                    : worker.phase() == WorkerRecord.PodPhase.FAILED
                        && (context.isCutOff(worker.createdAt())
                            || deaths.excused().contains(worker.uid())))
        .map(WorkerRecord::uid)
        .collect(Collectors.toSet());
  }

  /** Keeps a status that has changed; figures alone only now and then. Empty on a conflict. */
  private Optional<StoredObject> keep(StoredObject object, ObjectNode status, Instant now) {
    ObjectNode known = object.status().deepCopy();
    known.replace(ITEMS, status.get(ITEMS));
    boolean figuresOnly = known.toString().equals(status.toString());
    if (Leader.isKept(object, status)
        || (figuresOnly && now.isBefore(written.plus(FIGURES_EVERY)))) {
      return Optional.of(object);
    }
    written = now;
    return leader.keep(object, status);
  }

  /** A Job's items in figures, as the ledger has them, and the file of their results. */
  private ObjectNode items(JobSummary figures, WorkQueueJob job) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("done", figures.done()).put("failed", figures.failed());
    json.put("filled", figures.filled()).put("results", context.files(job).results().toString());
    if (figures.view().suspended()) {
      json.put("suspended", true);
    }
    if (figures.total() >= 0) {
      json.put("total", figures.total());
    }
    return json;
  }
}
