package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.container.ContainerConfigException;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.PodPhase;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.controller.job.Backoff;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts, polls, restarts and stops the programs of recorded workers. Its in-memory state only
 * avoids repeated work and messages, so losing it is harmless. Not thread-safe.
 */
final class WorkerSupervisor {
  /**
   * How long to wait for a started program to appear before starting it again. Repeating a start is
   * harmless.
   */
  private static final Duration START_RETRY = Duration.ofSeconds(5);

  /** How soon a worker that waits for a ConfigMap or a Secret checks again. */
  private static final Duration CONFIG_RETRY = Duration.ofSeconds(1);

  private final Map<String, Instant> nextStart = new HashMap<>();
  private final Set<String> stopSent = new HashSet<>();
  private final Set<String> killed = new HashSet<>();
  private final Set<String> pollFailed = new HashSet<>();
  private final Set<String> reportedForeign = new HashSet<>();
  private final Leader leader;

  WorkerSupervisor(Leader leader) {
    this.leader = leader;
  }

  /**
   * Polls a worker, starts or stops its program if that is due, and returns the record that is now
   * stored.
   *
   * @param programs builds the program to start, or null if nothing may be started
   * @param restarts whether a failed program is restarted within the same worker
   */
  WorkerRecord look(
      WorkerRecord worker, @Nullable WorkerPrograms programs, boolean restarts, Instant now) {
    if (worker.phase().isEnd() || !isLocal(worker)) {
      return worker;
    }
    boolean backingOff = worker.phase() == PodPhase.BACKING_OFF && worker.stopAskedAt() == null;
    if (backingOff && now.isBefore(restartAt(worker))) {
      // Nothing runs during the back-off, so skip the poll, which would scan all processes.
      return worker;
    }
    WorkerRecord seen = seen(worker, restarts, now);
    if (seen == null) {
      return worker;
    }
    if (seen.phase() == PodPhase.BACKING_OFF && !now.isBefore(restartAt(seen))) {
      // The new run is stored below before it is started, like every run.
      seen = seen.in(PodPhase.PENDING, seen.restarts() + 1, seen.run());
    }
    if (!seen.equals(worker)) {
      store(seen);
    }
    if (seen.phase().isEnd()) {
      String start = seen.uid() + "/";
      nextStart.keySet().removeIf(key -> key.startsWith(start));
      stopSent.remove(seen.uid());
      killed.remove(seen.uid());
    } else if (seen.stopAskedAt() != null) {
      return stop(seen, now);
    } else if (seen.phase() == PodPhase.PENDING && programs != null) {
      return start(seen, programs, now);
    }
    return seen;
  }

  /**
   * Stops a worker whose Job is gone or is being deleted, and removes its record once it has ended.
   */
  WorkerRecord end(WorkerRecord worker, Instant now) {
    boolean asked = worker.phase().isEnd() || worker.stopAskedAt() != null;
    WorkerRecord seen = look(asked ? worker : leader.put(worker.stopping(now)), null, false, now);
    if (seen.phase().isEnd()) {
      leader.forget(seen);
    }
    return seen;
  }

  /**
   * Returns true if the worker belongs to this machine and state folder, and warns once if not. Any
   * other worker must not be started here, because it may still be running elsewhere.
   */
  boolean isLocal(WorkerRecord worker) {
    String log = leader.runner().logFile(worker.uid());
    boolean here = worker.node().equals(leader.node()) && worker.logFile().equals(log);
    if (!here && reportedForeign.add(worker.uid())) {
      String other =
          "Worker %s belongs to a coordinator on %s with another state folder (%s): only that coordinator can manage it.";
      leader.say(other.formatted(worker.name(), worker.node(), worker.logFile()));
    }
    return here;
  }

  /**
   * Polls a worker and returns its updated record. If polling fails, logs the error once and
   * returns null, so that other workers are not held up.
   */
  private @Nullable WorkerRecord seen(WorkerRecord worker, boolean restarts, Instant now) {
    try {
      Optional<ProgramRun> run = leader.runner().look(worker);
      pollFailed.remove(worker.uid());
      return updated(worker, run, restarts, now);
    } catch (GleanerException e) {
      if (pollFailed.add(worker.uid())) {
        leader.say(String.valueOf(e.getMessage()));
      }
      return null;
    }
  }

  /**
   * Returns the worker's record updated with the result of a poll. {@code seen} is empty if the
   * current run has not started.
   */
  private static WorkerRecord updated(
      WorkerRecord worker, Optional<ProgramRun> seen, boolean restarts, Instant now) {
    ProgramRun known = worker.run();
    if (seen.isEmpty()) {
      // If the worker was running before, its folder has been deleted, so it counts as failed.
      return worker.phase() == PodPhase.RUNNING && known != null
          ? worker.in(PodPhase.FAILED, worker.restarts(), known.ended(now, null))
          : worker;
    }
    ProgramRun run = seen.get();
    if (run.finishedAt() == null) {
      return worker.in(PodPhase.RUNNING, worker.restarts(), run);
    }
    if (known != null && known.finishedAt() != null && known.startedAt().equals(run.startedAt())) {
      // Keep the end that was already recorded. For a lost run, each poll would report a later
      // finish time.
      run = known;
    }
    PodPhase failed =
        restarts && worker.stopAskedAt() == null ? PodPhase.BACKING_OFF : PodPhase.FAILED;
    boolean succeeded = Objects.equals(run.exitCode(), 0);
    return worker.in(succeeded ? PodPhase.SUCCEEDED : failed, worker.restarts(), run);
  }

  private static Instant restartAt(WorkerRecord worker) {
    ProgramRun run = Objects.requireNonNull(worker.run());
    Instant end = Objects.requireNonNull(run.finishedAt());
    Duration ran = Duration.between(run.startedAt(), end);
    return end.plus(Backoff.beforeRestart(worker.restarts(), ran));
  }

  /** Starts a pending worker if that is due, and returns its record as it is stored now. */
  WorkerRecord start(WorkerRecord worker, WorkerPrograms programs, Instant now) {
    String start = worker.uid() + "/" + worker.restarts();
    if (now.isBefore(nextStart.getOrDefault(start, now))) {
      return worker;
    }
    nextStart.put(start, now.plus(START_RETRY));
    try {
      leader
          .runner()
          .start(worker, programs.build(worker, leader.objects()))
          .ifPresent(warning -> reportMissingMounts(programs.job(), warning, now));
    } catch (ContainerConfigException e) {
      nextStart.put(start, now.plus(CONFIG_RETRY));
      return reportConfigError(worker, programs.job(), String.valueOf(e.getMessage()), now);
    } catch (GleanerException e) {
      // The worker stays pending and is tried again, like a pod whose container cannot be created.
      leader.say(String.valueOf(e.getMessage()));
    }
    return worker;
  }

  /** Warns once for each Job, in its events and in the log. */
  private void reportMissingMounts(StoredObject job, String warning, Instant now) {
    if (leader.workers().events(job.uid()).stream().noneMatch(it -> it.message().equals(warning))) {
      leader.tell(
          job, List.of(Event.of(Event.Type.WARNING, "kubelet", "NotIsolated", warning, now)));
      leader.say("warning: %s: %s".formatted(job.key(), warning));
    }
  }

  /**
   * Reports why a worker cannot start, in its record, the Job's events and the log. An unchanged
   * reason is not reported again.
   */
  private WorkerRecord reportConfigError(
      WorkerRecord worker, StoredObject job, String message, Instant now) {
    if (message.equals(worker.configError())) {
      return worker;
    }
    WorkerRecord waiting = leader.put(worker.withConfigError(message));
    leader.tell(
        job, List.of(Event.of(Event.Type.WARNING, "kubelet", "Failed", "Error: " + message, now)));
    leader.say(
        "%s: worker %s is waiting to start: %s.".formatted(job.key(), worker.name(), message));
    return waiting;
  }

  private WorkerRecord stop(WorkerRecord worker, Instant now) {
    Instant asked = Objects.requireNonNull(worker.stopAskedAt());
    long grace = Objects.requireNonNullElse(worker.graceSeconds(), Program.DEFAULT_GRACE_SECONDS);
    boolean signalled = stopSent.contains(worker.uid());
    boolean graceExpired = Duration.between(asked, now).toSeconds() >= grace;
    if (!signalled && leader.runner().stop(worker)) {
      stopSent.add(worker.uid());
    } else if (graceExpired && killed.add(worker.uid())) {
      leader.runner().kill(worker);
    } else {
      return worker;
    }
    WorkerRecord seen = seen(worker, false, now);
    return seen == null || seen.equals(worker) ? worker : store(seen);
  }

  /**
   * Stores the result of a poll. As in Kubernetes, a worker's emptyDirs are deleted when it ends.
   */
  private WorkerRecord store(WorkerRecord seen) {
    leader.put(seen);
    if (seen.phase().isEnd()) {
      leader.runner().unmount(seen);
    }
    return seen;
  }
}
