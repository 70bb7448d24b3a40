package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ScaleMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The run's side of scaling. It applies requests to the {@link WorkerPool}, answers them, and tells
 * the workers how many slots the pool wants them to have. Requests may arrive on any thread; only
 * the run's main loop calls {@link #reconcile}.
 */
final class LiveScaling implements Ledger.Hints {
  /** How often a worker is told again while its heartbeats show another number of slots. */
  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(2);

  /** A request that has waited longer is dropped, because its sender may have given up. */
  private static final Duration MAX_REQUEST_AGE = Duration.ofSeconds(2);

  private final Queue<Received> requests = new ConcurrentLinkedQueue<>();
  private final Map<String, ScaleMessage.Answer> answers = new HashMap<>();
  private Map<String, Integer> told = Map.of();
  private Instant repeatAt = Instant.MIN;
  private @Nullable Integer parallelism;

  private record Received(ScaleMessage.Request request, long atNanos) {}

  @Override
  public void scaling(ScaleMessage message) {
    if (message instanceof ScaleMessage.Request request) {
      requests.add(new Received(request, System.nanoTime()));
    }
  }

  /** Gives a new pool of the same run, as after a retry, the parallelism of the previous one. */
  void restore(WorkerPool pool) {
    if (parallelism != null) {
      pool.scale(parallelism);
    }
  }

  /** Answers the requests that have arrived, and tells the workers whose slots must change. */
  void reconcile(
      JobSession session, JobSnapshot job, WorkerPool pool, Instant now, Notices notices) {
    for (Received next = requests.poll(); next != null; next = requests.poll()) {
      ScaleMessage.Request request = next.request();
      if (System.nanoTime() - next.atNanos() < MAX_REQUEST_AGE.toNanos()) {
        announce(
            session, answers.computeIfAbsent(request.id(), id -> apply(request, pool, notices)));
      }
    }
    tellWorkers(session, job, pool.slots(), now);
  }

  private ScaleMessage.Answer apply(
      ScaleMessage.Request request, WorkerPool pool, Notices notices) {
    try {
      SlotPlan.checkParallelism(request.parallelism());
      String phrase = pool.scale(request.parallelism());
      parallelism = request.parallelism();
      notices.say("scaled to %s.".formatted(phrase));
      return new ScaleMessage.Answer(request.id(), true, phrase);
    } catch (GleanerException e) {
      return new ScaleMessage.Answer(request.id(), false, String.valueOf(e.getMessage()));
    }
  }

  private void tellWorkers(
      JobSession session, JobSnapshot job, Map<String, Integer> wanted, Instant now) {
    boolean repeat = !now.isBefore(repeatAt);
    Map<String, Integer> registered = new HashMap<>();
    Map<String, Integer> changes = new TreeMap<>();
    for (JobSnapshot.RegisteredWorker worker : job.workers()) {
      String id = worker.info().id();
      Integer slots = wanted.get(id);
      if (slots != null) {
        registered.put(id, slots);
        if (!slots.equals(told.get(id)) || (repeat && slots != worker.info().slots())) {
          changes.put(id, slots);
        }
      }
    }
    told = registered;
    if (!changes.isEmpty()) {
      repeatAt = now.plus(REPEAT_INTERVAL);
      announce(session, new ScaleMessage.Slots(changes));
    }
  }

  private static void announce(JobSession session, ScaleMessage message) {
    session.asLeader(token -> new LedgerRequest.Announce(token, message));
  }
}
