package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.SlotPlan;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options of one {@link WorkerBackend}. They create the backend if it is chosen.
 */
public interface BackendOptions {
  /** Returns the value of {@code --on} that chooses this backend. */
  String name();

  /** Refuses these options if any was given, because another backend was chosen. */
  default void refuseIfGiven() {}

  /**
   * Gives up a number that was parsed as this backend's {@code -n}, because another backend was
   * chosen and the option has GNU parallel's meaning. Returns null if there is none.
   */
  default @Nullable Integer releaseMaxArgs() {
    return null;
  }

  /** Checks the command and these options, as far as that is possible without connecting. */
  void check(WorkOptions work, ParallelismOptions parallelism, Map<String, String> env);

  /**
   * Returns true if {@code -p} counts items that may share a worker, false if it counts workers.
   */
  boolean parallelismCountsItems();

  /** Creates the backend, which has not connected yet. */
  WorkerBackend create(JobDescription job, SlotPlan plan, int backoffLimit, CommonOptions common);
}
