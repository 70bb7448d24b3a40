package io.gleaner.coordinator.control.service;

import io.gleaner.coordinator.control.ProgramRunner.Program;
import io.gleaner.coordinator.control.WorkerRecord;
import io.gleaner.coordinator.control.WorkerRecord.PodPhase;
import io.gleaner.coordinator.control.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.job.Backoff;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Looks after recorded workers' programs. What it remembers may be forgotten. For one thread. */
final class WorkerSupervisor {
  /** A start that has not shown is made again after this; that it was costs nothing. */
  private static final Duration START_AGAIN = Duration.ofSeconds(5);

  private final Map<String, Instant> startedAt = new HashMap<>();
  private final Set<String> toldToStop = new HashSet<>();
  private final Set<String> killed = new HashSet<>();
  private final Set<String> unseen = new HashSet<>();
  private final Set<String> elsewhere = new HashSet<>();
  private final Leader leader;

  WorkerSupervisor(Leader leader) {
    this.leader = leader;
  }

  /**
   * Looks at a worker, does what is due, and returns its record as it is kept now. Without a
   * program it is only stopped; a failed one may be started again in place.
   */
  WorkerRecord look(WorkerRecord worker, @Nullable Program program, boolean restarts, Instant now) {
    if (worker.phase().isEnd() || !isHere(worker)) {
      return worker;
    }
    boolean resting = worker.phase() == PodPhase.BACKING_OFF && worker.stopAskedAt() == null;
    if (resting && now.isBefore(restartAt(worker))) {
      // Nothing runs, so there is nothing to be seen; and each look goes through all processes.
      return worker;
    }
    WorkerRecord seen = seen(worker, restarts, now);
    if (seen == null) {
      return worker;
    }
    if (seen.phase() == PodPhase.BACKING_OFF && !now.isBefore(restartAt(seen))) {
      // Kept before the start, as every start is.
      seen = seen.in(PodPhase.PENDING, seen.restarts() + 1, seen.run());
    }
    if (!seen.equals(worker)) {
      leader.put(seen);
    }
    if (seen.phase().isEnd()) {
      String start = seen.uid() + "/";
      startedAt.keySet().removeIf(key -> key.startsWith(start));
      toldToStop.remove(seen.uid());
      killed.remove(seen.uid());
    } else if (seen.stopAskedAt() != null) {
      return stop(seen, now);
    } else if (seen.phase() == PodPhase.PENDING && program != null) {
      start(seen, program, now);
    }
    return seen;
  }

  /** Stops a worker whose Job is gone or is going, and forgets it once it has ended. */
  WorkerRecord end(WorkerRecord worker, Instant now) {
    boolean asked = worker.phase().isEnd() || worker.stopAskedAt() != null;
    WorkerRecord seen = look(asked ? worker : leader.put(worker.stopping(now)), null, false, now);
    if (seen.phase().isEnd()) {
      leader.forget(seen);
    }
    return seen;
  }

  /** What this coordinator cannot see it must not start: it may run where the one before ran. */
  private boolean isHere(WorkerRecord worker) {
    String log = leader.runner().logFile(worker.uid());
    boolean here = worker.node().equals(leader.node()) && worker.logFile().equals(log);
    if (!here && elsewhere.add(worker.uid())) {
      String other =
          "Worker %s belongs to a coordinator on %s with another state folder (%s): only that one"
              + " can go on with it.";
      leader.say(other.formatted(worker.name(), worker.node(), worker.logFile()));
    }
    return here;
  }

  /** The record after a look; null if it cannot be looked at now: no other worker waits for it. */
  private @Nullable WorkerRecord seen(WorkerRecord worker, boolean restarts, Instant now) {
    try {
      Optional<ProgramRun> run = leader.runner().look(worker);
      unseen.remove(worker.uid());
      return after(worker, run, restarts, now);
    } catch (GleanerException e) {
      if (unseen.add(worker.uid())) {
        leader.say(String.valueOf(e.getMessage()));
      }
      return null;
    }
  }

  /** The record after a look; nothing is seen of a start that was never made. */
  private static WorkerRecord after(
      WorkerRecord worker, Optional<ProgramRun> seen, boolean restarts, Instant now) {
    ProgramRun known = worker.run();
    if (seen.isEmpty()) {
      // What was seen running: somebody has deleted its folder.
      return worker.phase() == PodPhase.RUNNING && known != null
          ? worker.in(PodPhase.FAILED, worker.restarts(), known.ended(now, null))
          : worker;
    }
    ProgramRun run = seen.get();
    if (run.finishedAt() == null) {
      return worker.in(PodPhase.RUNNING, worker.restarts(), run);
    }
    if (known != null && known.finishedAt() != null && known.startedAt().equals(run.startedAt())) {
      // Seen before. Of a lost one, only the first look says when that was.
      run = known;
    }
    PodPhase failed =
        restarts && worker.stopAskedAt() == null ? PodPhase.BACKING_OFF : PodPhase.FAILED;
    boolean well = Objects.equals(run.exitCode(), 0);
    return worker.in(well ? PodPhase.SUCCEEDED : failed, worker.restarts(), run);
  }

  private static Instant restartAt(WorkerRecord worker) {
    ProgramRun run = Objects.requireNonNull(worker.run());
    Instant end = Objects.requireNonNull(run.finishedAt());
    Duration ran = Duration.between(run.startedAt(), end);
    return end.plus(Backoff.beforeRestart(worker.restarts(), ran));
  }

  void start(WorkerRecord worker, Program program, Instant now) {
    String start = worker.uid() + "/" + worker.restarts();
    Instant before = startedAt.get(start);
    if (before != null && now.isBefore(before.plus(START_AGAIN))) {
      return;
    }
    startedAt.put(start, now);
    try {
      leader.runner().start(worker, program);
    } catch (GleanerException e) {
      // It stays pending, as a pod does whose container cannot be made, and is tried again.
      leader.say(String.valueOf(e.getMessage()));
    }
  }

  private WorkerRecord stop(WorkerRecord worker, Instant now) {
    Instant asked = Objects.requireNonNull(worker.stopAskedAt());
    long grace = Objects.requireNonNullElse(worker.graceSeconds(), Program.DEFAULT_GRACE_SECONDS);
    boolean told = toldToStop.contains(worker.uid());
    boolean late = Duration.between(asked, now).toSeconds() >= grace;
    if (!told && leader.runner().stop(worker)) {
      toldToStop.add(worker.uid());
    } else if (late && killed.add(worker.uid())) {
      leader.runner().kill(worker);
    } else {
      return worker;
    }
    WorkerRecord seen = seen(worker, false, now);
    return seen == null || seen.equals(worker) ? worker : leader.put(seen);
  }
}
