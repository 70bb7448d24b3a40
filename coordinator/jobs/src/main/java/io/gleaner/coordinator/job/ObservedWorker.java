package io.gleaner.coordinator.job;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A worker as it is seen now. One that has ended is shown until the status has settled it.
 *
 * @param id new at every start of a worker, never given a second time
 * @param restarts how often its programs were started again in place (restartPolicy OnFailure)
 * @param stopAskedAt when it was asked to stop, by whomever; null if it was not
 */
public record ObservedWorker(
    String id,
    CompletionSlot place,
    Instant createdAt,
    int restarts,
    @Nullable Instant stopAskedAt,
    WorkerPhase phase) {
  /** The container's name of a worker that is one process. */
  public static final String ONLY_CONTAINER = "worker";

  /** How far a worker is in its life. Kubernetes: a pod's {@code status.phase}. */
  public sealed interface WorkerPhase {
    /** It was started, and does not run yet. */
    record Pending() implements WorkerPhase {}

    /** It runs; readySince is null if it is not ready. */
    record Running(@Nullable Instant readySince) implements WorkerPhase {}

    /** It has ended, well or not. */
    sealed interface Ended extends WorkerPhase {
      Instant at();
    }

    /** Exit code 0. */
    record Succeeded(Instant at) implements Ended {}

    /** There are no exits if nobody knows what it exited with. */
    record Failed(Instant at, List<ContainerExit> exits, List<PodCondition> conditions)
        implements Ended {}

    /** The end of one program of a worker, in its container; 128 + n after signal n. */
    record ContainerExit(String container, int code) {}
  }

  /** A worker that was just started. */
  public static ObservedWorker started(String id, CompletionSlot place, Instant at) {
    return new ObservedWorker(id, place, at, 0, null, new WorkerPhase.Running(at));
  }

  /** The same, asked to stop; if it was asked before, that stays so. */
  public ObservedWorker stopping(Instant at) {
    Instant asked = stopAskedAt == null ? at : stopAskedAt;
    return new ObservedWorker(id, place, createdAt, restarts, asked, phase);
  }

  /** The same in another phase. */
  public ObservedWorker in(WorkerPhase other) {
    return new ObservedWorker(id, place, createdAt, restarts, stopAskedAt, other);
  }

  /** The same after the end of its one process. */
  public ObservedWorker ended(int exitCode, Instant at) {
    return in(
        exitCode == 0
            ? new WorkerPhase.Succeeded(at)
            : new WorkerPhase.Failed(
                at, List.of(new WorkerPhase.ContainerExit(ONLY_CONTAINER, exitCode)), List.of()));
  }

  /** Whether it has ended. */
  public boolean hasEnded() {
    return phase instanceof WorkerPhase.Ended;
  }

  /** Whether it is there and nobody has asked it to stop. */
  public boolean isActive() {
    return !hasEnded() && stopAskedAt == null;
  }

  /** Whether it was asked to stop and has not ended. */
  public boolean isTerminating() {
    return !hasEnded() && stopAskedAt != null;
  }

  @Nullable Integer index() {
    return place.index();
  }

  /** Since when it is ready; null if it is not. */
  @Nullable Instant readySince() {
    return phase instanceof WorkerPhase.Running running ? running.readySince() : null;
  }

  boolean isPending() {
    return phase instanceof WorkerPhase.Pending;
  }

  boolean hasSucceeded() {
    return phase instanceof WorkerPhase.Succeeded;
  }

  /** When it ended, or was asked to if it has not yet. */
  Instant end() {
    return phase instanceof WorkerPhase.Ended ended
        ? ended.at()
        : Objects.requireNonNullElse(stopAskedAt, createdAt);
  }

  /** What is said of a worker, or the pattern for it; the status is True, False or Unknown. */
  public record PodCondition(String type, String status) {
    /** The worker was ended by something that is not its own fault: an eviction, a lost machine. */
    public static final PodCondition DISRUPTION_TARGET =
        new PodCondition("DisruptionTarget", "True");
  }
}
