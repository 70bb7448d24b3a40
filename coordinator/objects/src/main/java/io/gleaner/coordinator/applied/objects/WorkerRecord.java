package io.gleaner.coordinator.applied.objects;

import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.controller.job.CompletionSlot;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The stored record of one worker of a Job, the equivalent of a Kubernetes pod. It is stored before
 * the process starts, so a coordinator that crashes in between neither loses the worker nor starts
 * it twice.
 *
 * @param name a pod-style name, such as {@code pi-x7k2p}, or {@code pi-3-x7k2p} in an Indexed Job
 * @param owner the worker's Job; its uid is empty if the worker was orphaned
 * @param ordinal the number of workers that the Job had when this one was created; it orders
 *     workers with the same creation time
 * @param run the latest known run of the program, or null before the first
 * @param graceSeconds how long the worker may take to stop, or null for the default; stored here
 *     because the Job may be gone by then
 * @param configError why the program cannot start yet, such as a missing Secret, or null
 */
public record WorkerRecord(
    String name,
    String uid,
    Owner owner,
    long ordinal,
    CompletionSlot place,
    Instant createdAt,
    @Nullable Instant stopAskedAt,
    String node,
    String logFile,
    PodPhase phase,
    int restarts,
    @Nullable ProgramRun run,
    @Nullable Long graceSeconds,
    @Nullable String configError) {
  /** The kubelet's name for the state of a worker that has a {@link #configError}. */
  public static final String CONFIG_ERROR = "CreateContainerConfigError";

  /** The stage of its life cycle that a worker is in. */
  public enum PodPhase {
    /** The worker's program is about to be started. */
    PENDING("Pending"),
    RUNNING("Running"),
    /** The worker's program has failed, and will be restarted after a back-off delay. */
    BACKING_OFF("CrashLoopBackOff"),
    /** The worker's program has exited with code 0. */
    SUCCEEDED("Completed"),
    /** The worker's program has failed or was lost, and will not be restarted. */
    FAILED("Error");

    private final String text;

    PodPhase(String text) {
      this.text = text;
    }

    /** Returns the word that kubectl's STATUS column shows for this phase. */
    public String text() {
      return text;
    }

    /** Returns true for the final phases, SUCCEEDED and FAILED. */
    public boolean isEnd() {
      return this == SUCCEEDED || this == FAILED;
    }
  }

  /**
   * One run of a worker's program.
   *
   * @param pid the id of the shell process that supervises the program
   * @param startToken distinguishes that shell from a later process with the same pid
   * @param exitCode the exit code, which is 128 + n after signal n; null while the program runs or
   *     if the code is unknown
   */
  public record ProgramRun(
      long pid,
      String startToken,
      Instant startedAt,
      @Nullable Instant finishedAt,
      @Nullable Integer exitCode) {
    public ProgramRun ended(Instant at, @Nullable Integer code) {
      return new ProgramRun(pid, startToken, startedAt, at, code);
    }
  }

  /**
   * Returns the text of the STATUS column: Terminating while the worker is being stopped, and
   * otherwise its phase.
   */
  public String status() {
    return stopAskedAt != null && !phase.isEnd() ? "Terminating" : phase.text();
  }

  /** Returns a copy that has been asked to stop. The time of an earlier request is kept. */
  public WorkerRecord stopping(Instant at) {
    return with(owner, stopAskedAt == null ? at : stopAskedAt, phase, restarts, run, null);
  }

  /** Returns a copy without an owner. Such a worker keeps running after its Job is deleted. */
  public WorkerRecord orphaned() {
    return with(new Owner(owner.key(), ""), stopAskedAt, phase, restarts, run, configError);
  }

  /** Returns true if the worker was detached from its Job by {@link #orphaned}. */
  public boolean isOrphan() {
    return owner.uid().isEmpty();
  }

  /**
   * Returns a copy with the given phase, restart count and latest run, and without a configuration
   * error.
   */
  public WorkerRecord in(PodPhase now, int restarted, @Nullable ProgramRun lastRun) {
    return with(owner, stopAskedAt, now, restarted, lastRun, null);
  }

  /** Returns a copy that records why the worker's program cannot start yet. */
  public WorkerRecord withConfigError(String message) {
    return with(owner, stopAskedAt, phase, restarts, run, message);
  }

  private WorkerRecord with(
      Owner of,
      @Nullable Instant asked,
      PodPhase in,
      int starts,
      @Nullable ProgramRun last,
      @Nullable String error) {
    return new WorkerRecord(
        name,
        uid,
        of,
        ordinal,
        place,
        createdAt,
        asked,
        node,
        logFile,
        in,
        starts,
        last,
        graceSeconds,
        error);
  }
}
