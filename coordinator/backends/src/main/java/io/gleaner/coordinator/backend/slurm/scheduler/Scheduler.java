package io.gleaner.coordinator.backend.slurm.scheduler;

import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.coordinator.batch.SlurmJob;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The way in which workers get onto nodes: as batch jobs of their own, or as steps of the job that
 * this run is part of. Implementations are thread-safe. The methods that call Slurm may block,
 * except for {@link #cancel}.
 */
public interface Scheduler {
  /** Returns the most slots that the next worker can have, or 0 if there is no room for one. */
  int room();

  /** Returns true if a worker with half of these slots would count for less under a limit. */
  boolean halvingEases(SizeLimit limit, int slots);

  /** Places no more workers on this node. */
  void avoid(String node);

  /** Undoes {@link #avoid} for the workers that are submitted from now on. */
  void allow(String node);

  /** Makes these pending jobs avoid the same nodes as new ones, if Slurm still allows that. */
  void keepOffAvoidedNodes(List<String> ids);

  /** Submits a worker whose files have been written. */
  Submission submit(String worker, WorkerPlan plan);

  /**
   * Returns the user's jobs, including some that have just ended. Throws a transient error if Slurm
   * does not answer.
   */
  List<SlurmJob> list();

  /**
   * Returns those workers of ended jobs that are certainly gone, as {@code DeathCheck.confirm}
   * does.
   */
  Set<String> confirmDead(Map<String, DeathCheck.Trace> workers);

  /** Withdraws those of the jobs that are pending, and asks the workers of the others to stop. */
  void stop(List<String> ids);

  /** Ends the jobs without giving their workers time, and without waiting for Slurm's answer. */
  void cancel(List<String> ids);

  /** Returns true if more nodes can be had, so that a worker should take only what it needs. */
  boolean isElastic();

  /** Slurm's answer to a submission. */
  sealed interface Submission {
    record Accepted(String id) implements Submission {}

    /** The submission may succeed later, because Slurm is busy or did not answer. */
    record Failed(String message) implements Submission {}

    /**
     * The limit on submitted jobs is reached.
     *
     * @param personal whether only the user's own jobs count towards the limit
     */
    record OverLimit(String message, boolean personal) implements Submission {}

    /** The worker no longer fits, because {@link #room} has become smaller. */
    record TooLarge() implements Submission {}

    record Rejected(String message) implements Submission {}
  }
}
