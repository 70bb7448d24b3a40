package io.gleaner.coordinator.controller.job;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of one worker, as input to the reconciler. The caller must keep reporting a worker
 * that has ended until its id appears in {@link JobStatus#settled}.
 *
 * @param id identifies one start of a worker and is never reused
 * @param restarts how many times its programs were restarted inside the worker, under restartPolicy
 *     OnFailure
 * @param stopAskedAt when the controller or anyone else asked the worker to stop, or null if that
 *     has not happened
 */
public record ObservedWorker(
    String id,
    CompletionSlot place,
    Instant createdAt,
    int restarts,
    @Nullable Instant stopAskedAt,
    WorkerPhase phase) {
  /** The container name reported for a worker that consists of a single process. */
  public static final String ONLY_CONTAINER = "worker";

  /**
   * The stage of a worker's life cycle. This corresponds to a Kubernetes pod's {@code
   * status.phase}.
   */
  public sealed interface WorkerPhase {
    /** The worker has been created but is not running yet. */
    record Pending() implements WorkerPhase {}

    /** The worker is running. {@code readySince} is null while it is not ready. */
    record Running(@Nullable Instant readySince) implements WorkerPhase {}

    /** The worker has ended, successfully or not. */
    sealed interface Ended extends WorkerPhase {
      Instant at();
    }

    /** The worker exited with code 0. */
    record Succeeded(Instant at) implements Ended {}

    /** The worker failed. {@code exits} is empty if its exit codes are unknown. */
    record Failed(Instant at, List<ContainerExit> exits, List<PodCondition> conditions)
        implements Ended {}

    /**
     * The exit code of one of a worker's containers. A program killed by signal n has the code 128
     * + n.
     */
    record ContainerExit(String container, int code) {}
  }

  /** Returns a worker that was started at the given time and is running and ready. */
  public static ObservedWorker started(String id, CompletionSlot place, Instant at) {
    return new ObservedWorker(id, place, at, 0, null, new WorkerPhase.Running(at));
  }

  /**
   * Returns a copy that was asked to stop at the given time. If the worker was asked earlier, the
   * earlier time is kept.
   */
  public ObservedWorker stopping(Instant at) {
    Instant asked = stopAskedAt == null ? at : stopAskedAt;
    return new ObservedWorker(id, place, createdAt, restarts, asked, phase);
  }

  /** Returns a copy in a different phase. */
  public ObservedWorker in(WorkerPhase other) {
    return new ObservedWorker(id, place, createdAt, restarts, stopAskedAt, other);
  }

  /**
   * Returns a copy of a single-process worker after that process has exited. Exit code 0 means
   * success.
   */
  public ObservedWorker ended(int exitCode, Instant at) {
    return in(
        exitCode == 0
            ? new WorkerPhase.Succeeded(at)
            : new WorkerPhase.Failed(
                at, List.of(new WorkerPhase.ContainerExit(ONLY_CONTAINER, exitCode)), List.of()));
  }

  /** Returns whether the worker has succeeded or failed. */
  public boolean hasEnded() {
    return phase instanceof WorkerPhase.Ended;
  }

  /** Returns whether the worker has neither ended nor been asked to stop. */
  public boolean isActive() {
    return !hasEnded() && stopAskedAt == null;
  }

  /** Returns whether the worker was asked to stop and has not ended yet. */
  public boolean isTerminating() {
    return !hasEnded() && stopAskedAt != null;
  }

  @Nullable Integer index() {
    return place.index();
  }

  /** Returns when the worker became ready, or null if it is not ready. */
  @Nullable Instant readySince() {
    return phase instanceof WorkerPhase.Running running ? running.readySince() : null;
  }

  boolean isPending() {
    return phase instanceof WorkerPhase.Pending;
  }

  boolean hasSucceeded() {
    return phase instanceof WorkerPhase.Succeeded;
  }

  /**
   * Returns when the worker ended. If it has not ended, returns when it was asked to stop, or else
   * when it was created.
   */
  Instant end() {
    return phase instanceof WorkerPhase.Ended ended
        ? ended.at()
        : Objects.requireNonNullElse(stopAskedAt, createdAt);
  }

  /**
   * A condition of a worker's pod, or a pattern that a failure rule compares with such conditions.
   * The status is True, False or Unknown.
   */
  public record PodCondition(String type, String status) {
    /**
     * The condition of a worker that was ended from outside, for example by an eviction or the loss
     * of its machine.
     */
    public static final PodCondition DISRUPTION_TARGET =
        new PodCondition("DisruptionTarget", "True");
  }
}
