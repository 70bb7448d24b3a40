package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.util.List;
import java.util.Map;

/** The place where a Job is kept: its servers and its state folder. {@link JobRun} opens it. */
public interface JobHome {
  JobName job();

  /**
   * Finds the Job's servers, or starts them.
   *
   * @param backend the backend of the run, which has been prepared
   */
  Servers connect(WorkerBackend backend, StopToken stop);

  /**
   * Returns whether the state folder is this run's own, and is removed if opening the Job fails.
   */
  default boolean isNew() {
    return false;
  }

  /** Removes the state folder of a discarded Job, after its servers were closed. */
  default void forget() {}

  /**
   * Returns whether the Job belongs to an applied object. Its coordinator is then the only process
   * that collects its results, and may find workers that an earlier coordinator started.
   */
  default boolean isApplied() {
    return false;
  }

  /** Returns the workers that earlier runs have left on other machines. */
  default List<Leftover> leftovers(StateFolder folder, Map<String, String> env) {
    return List.of();
  }

  /** The servers of a Job, for as long as a run uses them. */
  interface Servers extends AutoCloseable {
    /** Returns new access to the Job's queue, which the caller closes. */
    QueueAccess queue();

    /** Creates the Job and its queue, or finds them. The caller closes the session. */
    JobSession open(QueueAccess queue);

    /** Returns where the workers find the servers and the files of the opened Job. */
    OpenJob locate(JobSession session);

    /** Returns whether the servers end with the run. */
    default boolean endWithRun() {
      return false;
    }

    @Override
    default void close() {}
  }
}
